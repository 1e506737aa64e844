import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Reads settings from environment variables that begin with `DKRON_`.
enum VariableSource {
  private static let prefix = "DKRON_"

  /// Returns the values by key. Adds warnings for unknown variables, except for those that Kubernetes sets.
  static func read(_ context: inout ConfigurationContext) -> [String: ConfigNode] {
    var nodes: [String: ConfigNode] = [:]
    var unused: [String] = []
    // In descending order, `DKRON_TAG` comes last and overrides `DKRON_TAGS`, as in Dkron.
    for (name, text) in context.environment.variables.sorted(by: { $0.key > $1.key }) where name.hasPrefix(prefix) {
      let key = String(name.dropFirst(prefix.count))
      if text.isEmpty || ServiceLink.isServiceLink(name, value: text) { continue }
      // Unlike a key in a file, a variable needs its underscores: `DKRON_RETRYJOIN` is unknown.
      if let setting = Settings.named(key), setting.names.contains(key.lowercased().replacing("_", with: "-")) {
        nodes[setting.key] = ConfigNode([text], of: setting, at: .variable(name)) ?? nodes[setting.key]
      } else if let hint = hint(for: key) {
        context.warn(
          "unknown variable \(UntrustedText.excerpt(name.escapingHiddenCharacters, limit: 60))", remedy: hint)
      } else {
        if let key = SchedulerSettings.named(key) { nodes[key] = ConfigNode(.scalar(text), at: .variable(name)) }
        unused.append(UntrustedText.excerpt(name.escapingHiddenCharacters, limit: 60))
      }
    }
    context.warn(ignored: unused.reversed())
    return nodes
  }

  private static func hint(for key: String) -> String? {
    if key.hasPrefix("CONFIG") { return "to choose the configuration file, use --config FILE" }
    return Settings.suggestion(for: key).flatMap(Settings.named).map { "did you mean \($0.variable)?" }
  }
}

/// The variables that Kubernetes sets in each container for the services of its namespace
/// (https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables). Those of services such as
/// `dkron` and `dkron-server` begin with `DKRON_`.
enum ServiceLink {
  static func isServiceLink(_ name: String, value: String) -> Bool {
    // NAME_PORT=tcp://10.0.0.1:8080
    if name.hasSuffix("_PORT") && ["tcp://", "udp://", "sctp://"].contains(where: value.hasPrefix) { return true }
    let words = name.split(separator: "_", omittingEmptySubsequences: false)
    // NAME_SERVICE_HOST, NAME_SERVICE_PORT and NAME_SERVICE_PORT_portname
    for index in words.indices.dropFirst() where words[index] == "SERVICE" {
      let rest = words[(index + 1)...]
      if rest.elementsEqual(["HOST"]) || rest.first == "PORT" { return true }
    }
    // NAME_PORT_8080_TCP and NAME_PORT_8080_TCP_{PROTO,PORT,ADDR}
    for index in words.indices.dropFirst() where words[index] == "PORT" {
      let rest = Array(words[(index + 1)...])
      guard rest.count >= 2, UInt16(rest[0]) != nil, ["TCP", "UDP", "SCTP"].contains(rest[1]) else { continue }
      if rest.count == 2 || rest.count == 3 && ["PROTO", "PORT", "ADDR"].contains(rest[2]) { return true }
    }
    return false
  }
}
