import JoinPrimitives

/// Chooses the advice for a DNS name that the name servers do not know. The advice depends on the form of the name and
/// on `/etc/resolv.conf`.
struct MissingName {
  private static let usualRemedy: String = "check the spelling, or wait until the name is published"
  /// Advice for a name that lists only healthy containers. If a container becomes healthy only after it has joined, the
  /// name never appears, and all containers wait forever.
  private static let healthCheckRemedy: String = "so their health check must not wait for the join"
  private static let readinessRemedy: String = "if the service is headless, set its publishNotReadyAddresses"
  private static let podRemedy: String =
    "the name of a pod needs a headless service (clusterIP: None), and such a service needs publishNotReadyAddresses"
  private static let dockerServer: HostPort? = try? HostPort(parsing: "127.0.0.11")
  private static let systemdServer: HostPort? = try? HostPort(parsing: "127.0.0.53")

  /// The labels of an SRV name before its domain, such as `_gossip._tcp`.
  private let portLabels: [String]
  /// The labels of the name that follow `portLabels`.
  private let labels: [String]
  private let isAbsolute: Bool
  private let configuration: ResolverConfiguration?

  init(_ name: String, configuration: ResolverConfiguration?) {
    let all = name.lowercased().split(separator: ".").map(String.init)
    portLabels = Array(all.prefix { $0.hasPrefix("_") })
    labels = Array(all.dropFirst(portLabels.count))
    isAbsolute = name.hasSuffix(".")
    self.configuration = configuration
  }

  var remedy: String {
    // Skip the first label, because it is a host name even if it is "svc".
    if let index = labels.dropFirst().firstIndex(of: "svc") {
      let domain = Array(labels[(index + 1)...])
      // A name outside Kubernetes may also contain the label "svc", so check the domain after that label.
      if domain.isEmpty || domain == ["cluster", "local"] || domain == cluster?.domain {
        return remedy(forService: Array(labels[..<index]), in: domain)
      }
    }
    if labels.count > 1, labels.last == "consul" { return consulRemedy }
    guard let configuration, configuration.origin != .entry, !isAbsolute else { return Self.usualRemedy }
    if let cluster { return remedy(forShortNameIn: cluster) }
    if configuration.isInPod, labels.count <= 2 {
      return "\(Self.usualRemedy); if it is a service, \(foreignDNSRemedy)"
    }
    guard labels.count == 1 || labels.first == "tasks" else { return Self.usualRemedy }
    if configuration.servers.first == Self.dockerServer {
      return "check the spelling, and that the container runs in the same Docker network; "
        + "Swarm lists only healthy containers, \(Self.healthCheckRemedy)"
    }
    let domains = configuration.searchDomains.map(\.description).joined(separator: ", ")
    let searched = domains.isEmpty ? "no search domain" : "the search domains \(domains)"
    return "check the spelling, or write the full name: \(ResolverConfiguration.path) has \(searched)"
  }

  /// Returns the remedy if a name server's error may just mean that the name is unknown; otherwise nil.
  ///
  /// systemd-resolved does not forward a name without a dot, and answers REFUSED. Docker's name server passes that
  /// answer on as SERVFAIL. Both also answer with an error if their upstream servers fail.
  func remedy(forFailure cause: String) -> String? {
    guard labels.count == 1, let servers = configuration?.servers,
      servers == [Self.dockerServer] || servers == [Self.systemdServer], cause.contains("answered with")
    else { return nil }
    return "\(remedy); if names with a dot fail too, check the name servers behind that one"
  }

  private var consulRemedy: String {
    let health = "Consul lists only healthy instances, \(Self.healthCheckRemedy)"
    if configuration?.origin == .entry { return "check the spelling; \(health)" }
    return "check the spelling, and that the domain consul is forwarded to Consul; \(health)"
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

  /// Returns the advice to write the full name of a service. The last label in `service` must be the namespace.
  private func correction(to service: [String], in cluster: Cluster) -> String {
    let name = (service + ["svc"] + cluster.domain).joined(separator: ".")
    return portLabels.isEmpty ? "write \(name)" : "after \(portLabels.joined(separator: ".")), write \(name)"
  }

  private var foreignDNSRemedy: String {
    "\(ResolverConfiguration.path) has no search domain of the cluster: "
      + "set the dnsPolicy of this pod to ClusterFirst, or with hostNetwork to ClusterFirstWithHostNet"
  }

  /// Returns the remedy for the name `SERVICE.svc.DOMAIN`.
  private func remedy(forService service: [String], in domain: [String]) -> String {
    // The name of a pod begins with POD.SERVICE.NAMESPACE.
    let headlessRemedy = service.count > 2 ? Self.podRemedy : Self.readinessRemedy
    let missingService = "check the names of the service and its namespace; \(headlessRemedy)"
    guard let cluster else {
      guard let configuration, configuration.origin != .entry else {
        return domain.isEmpty ? "add the domain of the cluster, which is usually cluster.local" : missingService
      }
      let outside = "only the DNS of Kubernetes has such names: run this in a pod, or forward them to it"
      // A full name resolves without a search domain, so the name server may belong to the Kubernetes cluster after
      // all.
      let otherCause = domain.isEmpty ? "" : "; if that server does ask the cluster, \(missingService)"
      return (configuration.isInPod ? foreignDNSRemedy : outside) + otherCause
    }
    if service.count == 1 {
      return
        "the name lacks the namespace: for that of this pod, \(correction(to: service + [cluster.namespace], in: cluster))"
    }
    if domain != cluster.domain, !domain.isEmpty || isAbsolute {
      return
        "the domain of this cluster is \(cluster.domain.joined(separator: ".")): \(correction(to: service, in: cluster))"
    }
    guard service.last == cluster.namespace else {
      return "check the namespace, since this pod is in \(cluster.namespace), and the name of the service; "
        + headlessRemedy
    }
    let port = portLabels.first.map { " with a port named \($0.dropFirst())" } ?? ""
    return "check that the service exists\(port), and that its selector finds pods; \(headlessRemedy)"
  }

  /// Returns the remedy for a short name without the label `svc`. In a pod, the search domains complete short names.
  private func remedy(forShortNameIn cluster: Cluster) -> String {
    let service = Array(labels.dropLast(cluster.domain.count))
    if service.count > 1, service.last != "pod", labels == service + cluster.domain {
      return "the name of a service contains svc: \(correction(to: service, in: cluster))"
    }
    if labels.count == 1 {
      return "check the spelling, and add .NAMESPACE unless it is a service in \(cluster.namespace), "
        + "or .SERVICE if it is a pod; \(Self.readinessRemedy)"
    }
    // A name with more than two labels refers either to a pod or to a host outside the cluster.
    guard labels.count == 2 || labels.last == cluster.namespace else { return Self.usualRemedy }
    return "check the spelling; \(Self.podRemedy)"
  }
}
