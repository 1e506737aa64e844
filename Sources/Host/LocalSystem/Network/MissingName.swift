import JoinPrimitives

/// Chooses the hint for a DNS name without an address. It follows from the form of the name and `/etc/resolv.conf`.
struct MissingName {
  private static let usualRemedy: String = "check the name, or wait until it is published"
  private static let dockerServer: HostPort? = try? HostPort(parsing: "127.0.0.11")
  private static let systemdServer: HostPort? = try? HostPort(parsing: "127.0.0.53")

  /// The labels of an SRV name before its domain, such as `_gossip._tcp`.
  private let portLabels: [String]
  /// The labels of the name that follow `portLabels`.
  private let labels: [String]
  private let isAbsolute: Bool
  /// The resolver of this machine; nil if it is unknown, or if the entry names another name server.
  private let configuration: ResolverConfiguration?

  init(_ name: String, configuration: ResolverConfiguration?) {
    let all = name.lowercased().split(separator: ".").map(String.init)
    portLabels = Array(all.prefix { $0.hasPrefix("_") })
    labels = Array(all.dropFirst(portLabels.count))
    isAbsolute = name.hasSuffix(".")
    self.configuration = configuration?.origin == .entry ? nil : configuration
  }

  var remedy: String {
    guard let configuration else { return Self.usualRemedy }
    if let remedy = cluster.map(remedy(in:)) ?? remedyWithoutClusterDNS { return remedy }
    if labels.count > 1, labels.last == "consul" {
      return "check that the domain consul is forwarded to Consul, which lists only healthy instances"
    }
    guard labels.count == 1 || labels.first == "tasks", !isAbsolute else { return Self.usualRemedy }
    if configuration.servers.first == Self.dockerServer {
      return "check that the container runs in the same Docker network; Swarm lists it only once it is healthy"
    }
    let domains = configuration.searchDomains.map(\.description).joined(separator: ", ")
    let searched = domains.isEmpty ? "no search domain" : "the search domains \(domains)"
    return "check the name, or write it in full: \(ResolverConfiguration.path) has \(searched)"
  }

  /// Whether the name server answers with an error if it does not know this name.
  ///
  /// systemd-resolved does not forward a name without a dot, and answers REFUSED. Docker's name server passes that
  /// answer on as SERVFAIL.
  var isRejectedIfUnknown: Bool {
    labels.count == 1 && [[Self.dockerServer], [Self.systemdServer]].contains(configuration?.servers ?? [])
  }
}

// MARK: - Kubernetes

extension MissingName {
  /// The namespace and the cluster domain of this pod. Both are taken from the pod's search domains, which begin with
  /// `NAMESPACE.svc.DOMAIN svc.DOMAIN`.
  private struct Cluster {
    let namespace: String
    let domain: [String]
  }

  private var cluster: Cluster? {
    let domains = configuration?.searchDomains.map(\.labels) ?? []
    guard let own = domains.first(where: { $0.dropFirst().first == "svc" && domains.contains(Array($0.dropFirst())) })
    else { return nil }
    return Cluster(namespace: own[0], domain: Array(own.dropFirst(2)))
  }

  /// The labels before and after `svc`, if the name has the form `SERVICE.svc.DOMAIN` of Kubernetes.
  private var serviceName: (service: [String], domain: [String])? {
    // Skip the first label, because it is a host name even if it is "svc".
    guard let index = labels.dropFirst().firstIndex(of: "svc") else { return nil }
    let domain = Array(labels[(index + 1)...])
    return [[], ["cluster", "local"], cluster?.domain].contains(domain) ? (Array(labels[..<index]), domain) : nil
  }

  private var remedyWithoutClusterDNS: String? {
    guard configuration?.isInPod == true else {
      return serviceName == nil ? nil : "only the DNS of Kubernetes has such names, so run this in a pod"
    }
    guard serviceName != nil || labels.count <= 2 && !isAbsolute else { return nil }
    // A complete name needs no search domain, so the DNS of the cluster may have been asked.
    let readiness = serviceName?.domain.isEmpty == false ? "; a headless service needs publishNotReadyAddresses" : ""
    return "this pod has no search domain of the cluster: for a service, set its dnsPolicy to ClusterFirst, or with "
      + "hostNetwork to ClusterFirstWithHostNet\(readiness)"
  }

  /// Returns the remedy in a pod; nil for a name outside its cluster.
  private func remedy(in cluster: Cluster) -> String? {
    func correction(to service: [String]) -> String {
      let name = (service + ["svc"] + cluster.domain).joined(separator: ".")
      return portLabels.isEmpty ? "write \(name)" : "after \(portLabels.joined(separator: ".")), write \(name)"
    }
    guard let (service, domain) = serviceName else {
      let service = Array(labels.dropLast(cluster.domain.count))
      if service.count > 1, service.last != "pod", labels == service + cluster.domain {
        return "the name of a service contains svc: \(correction(to: service))"
      }
      // The search domains complete SERVICE, POD.SERVICE and POD.SERVICE.NAMESPACE.
      guard !isAbsolute, labels.count <= 2 || labels.last == cluster.namespace else { return nil }
      return remedy(forServiceIn: cluster.namespace, mayBePod: labels.count > 1)
    }
    if service.count == 1 { return "the name lacks the namespace: \(correction(to: service + [cluster.namespace]))" }
    if domain != cluster.domain, !domain.isEmpty || isAbsolute {
      return "the domain of this cluster is \(cluster.domain.joined(separator: ".")): \(correction(to: service))"
    }
    return remedy(forServiceIn: cluster.namespace, mayBePod: service.count > 2)
  }

  private func remedy(forServiceIn namespace: String, mayBePod: Bool) -> String {
    let service = mayBePod ? "the name of a pod needs a headless service with" : "a headless service needs"
    return "check the service and its namespace (this pod is in \(namespace)); \(service) publishNotReadyAddresses"
  }
}
