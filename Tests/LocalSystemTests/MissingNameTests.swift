import JoinPrimitives
import Testing

@testable import LocalSystem

@Suite("The remedy for a name that cannot be resolved")
struct MissingNameTests {
  enum Machine: String {
    case server = "nameserver 10.0.0.2"
    case office = "nameserver 10.0.0.2\nsearch corp.example"
    case container = "nameserver 127.0.0.11\noptions ndots:0"
    case systemd = "nameserver 127.0.0.53\nsearch ."
    case pod = "nameserver 10.96.0.10\nsearch jobs.svc.cluster.local svc.cluster.local cluster.local"
    case podInOtherDomain = "nameserver 10.96.0.10\nsearch jobs.svc.corp.example svc.corp.example corp.example"
    case podOnHostNetwork = "nameserver 10.0.0.2\nsearch ec2.internal"

    var configuration: ResolverConfiguration {
      var configuration = ResolverConfiguration(parsing: rawValue)
      configuration.isInPod = [.pod, .podInOtherDomain, .podOnHostNetwork].contains(self)
      return configuration
    }
  }

  private func remedy(_ name: String, on machine: Machine) -> String {
    NameResolutionError(name: name, reason: .notFound, configuration: machine.configuration).remedy
  }

  @Test(
    "A mistake in the form of a service's name gets the name that works, and no other advice",
    arguments: [
      ("dkron.jobs.svc.cluster.local", Machine.podInOtherDomain, "dkron.jobs.svc.corp.example"),
      ("a.dkron.web.svc.cluster.local", .podInOtherDomain, "a.dkron.web.svc.corp.example"),
      ("dkron.jobs.svc.", .pod, "dkron.jobs.svc.cluster.local"),
      ("dkron.svc.cluster.local", .pod, "dkron.jobs.svc.cluster.local"),
      ("_gossip._tcp.dkron.svc.cluster.local", .pod, "dkron.jobs.svc.cluster.local"),
      ("dkron.web.cluster.local", .pod, "dkron.web.svc.cluster.local"),
    ])
  func correction(name: String, machine: Machine, corrected: String) {
    #expect(remedy(name, on: machine).hasSuffix("write \(corrected)"))
  }

  @Test(
    "The advice follows /etc/resolv.conf",
    arguments: [
      ("dkron.jobs.svc.cluster.local", Machine.podOnHostNetwork, "ClusterFirstWithHostNet"),
      ("dkron", .podOnHostNetwork, "ClusterFirstWithHostNet"),
      ("dkron.jobs.svc.cluster.local", .server, "only the DNS of Kubernetes has such names"),
      ("dkron.jobs.svc.cluster.local", .pod, "check the service and its namespace"),
      ("dkron-0.dkron.jobs.svc.cluster.local", .pod, "needs a headless service"),
      ("dkron-0.dkron.web.svc", .pod, "needs a headless service"),
      ("dkron-0.dkron", .pod, "needs a headless service"),
      ("dkron.jobs.svc", .pod, "a headless service needs"),
      ("dkron.default.svc", .pod, "this pod is in jobs"),
      ("dkron", .pod, "this pod is in jobs"),
      ("tasks.jobs", .container, "only once it is healthy"),
      ("jobs", .container, "the same Docker network"),
      ("jobs", .server, "has no search domain"),
      ("jobs", .office, "has the search domains corp.example"),
      ("jobs.service.consul.", .server, "forwarded to Consul"),
    ])
  func advice(name: String, machine: Machine, words: String) {
    #expect(remedy(name, on: machine).contains(words))
  }

  @Test(
    "Readiness is a suspect only if the cluster's DNS may have been asked for a service",
    arguments: [
      ("dkron.jobs.svc.cluster.local", Machine.pod, true), ("dkron.jobs", .pod, true), ("dkron", .pod, true),
      ("a.dkron.jobs", .pod, true), ("ec2.eu-west-9.amazonaws.com", .pod, false), ("dkron", .podOnHostNetwork, false),
      ("dkron.jobs.svc.cluster.local", .podInOtherDomain, false), ("dkron.jobs.svc", .server, false),
      ("dkron.jobs.svc.cluster.local", .podOnHostNetwork, true),
      ("jobs.svc.example.com", .pod, false), ("db.jobs.svc.example.com", .server, false),
    ])
  func readiness(name: String, machine: Machine, isSuspect: Bool) {
    #expect(remedy(name, on: machine).contains("publishNotReadyAddresses") == isSuspect)
  }

  @Test(
    "A name that only resembles that of a service gets no other name",
    arguments: ["10-1-0-2.jobs.pod.cluster.local", "db.svc.corp.local", "dkron.jobs.svc.clusterset.local"],
    [Machine.pod, .server])
  func otherNames(name: String, machine: Machine) {
    #expect(remedy(name, on: machine) == "check the name, or wait until it is published")
  }

  @Test(
    "An error of systemd-resolved or Docker for a name without a dot points to the name first",
    arguments: [
      ("jobs", Machine.systemd, true, true), ("jobs", .container, true, true), ("jobs.example", .systemd, true, false),
      ("jobs", .server, true, false), ("jobs", .systemd, false, false),
    ])
  func refusedShortName(name: String, machine: Machine, hasAnswered: Bool, suspectsName: Bool) {
    let configuration = machine.configuration
    let reason: NameResolutionError.Reason =
      hasAnswered ? .rejected(by: configuration.servers[0], code: "REFUSED") : .failed("Connection refused")
    let error = NameResolutionError(name: name, reason: reason, configuration: configuration)
    #expect(error.remedy.hasPrefix(suspectsName ? remedy(name, on: machine) : "check that server"))
  }

  @Test(
    "Name servers that fail are named, with the place that they come from",
    arguments: [
      (
        ResolverConfiguration(parsing: "nameserver 10.0.0.2\nnameserver 10.0.0.3"),
        "the name servers 10.0.0.2 and 10.0.0.3", "correct /etc/resolv.conf"
      ),
      (ResolverConfiguration(parsing: "search corp.example"), "the name server 127.0.0.1", "which has none"),
      (ResolverConfiguration(server: HostPort(.loopbackV4, port: 53)), "the name server 127.0.0.1:53", "resolver="),
    ])
  func failingServers(configuration: ResolverConfiguration, servers: String, place: String) {
    let error = NameResolutionError(name: "db.example", reason: .timedOut, configuration: configuration)
    #expect(error.description == "db.example: \(servers) did not answer in time")
    #expect(error.remedy.hasSuffix(place))
  }
}
