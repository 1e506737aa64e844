import JoinMembership

/// The members that the agent knows at one moment, and what `dkron members` prints of them.
struct MemberListing {
  private let all: [Member]
  private let filter: MemberFilter
  /// The agent's response, with an object for each of `all`.
  private let response: String
  private let selected: [Member]

  init(_ response: (document: [Member], json: String), filter: MemberFilter) {
    all = response.document
    selected = response.document.filter(filter.includes)
    self.filter = filter
    self.response = response.json
  }

  /// The selected members as a table.
  var table: TextTable { TextTable([["NAME", "ADDRESS", "STATUS", "TAGS"]] + selected.map(Self.row)) }

  /// The selected members as a JSON array, with all fields that the agent has sent.
  var json: String {
    if selected.count == all.count { return response }
    let objects: [Substring] = zip(all, Self.objects(in: response)).filter { filter.includes($0.0) }.map(\.1)
    return "[\(objects.joined(separator: ","))]"
  }

  /// Returns a row for each member that has changed and is selected, or was until now. So the reader learns why a
  /// member is no longer selected.
  func rows(changedSince former: MemberListing) -> [[String]] {
    let formerMembers = Set(former.all)
    let formerNames = Set(former.selected.map(\.name))
    let names = Set(all.map(\.name))
    let changed: [Member] = all.filter {
      !formerMembers.contains($0) && (formerNames.contains($0.name) || filter.includes($0))
    }
    let removed: [Member] = former.selected.filter { !names.contains($0.name) }.sorted { $0.name < $1.name }
    return changed.map(Self.row) + removed.map { [$0.name, "\($0.endpoint)", "removed", ""] }
  }

  private static func row(_ member: Member) -> [String] {
    let tags = member.tags.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
    return [member.name, "\(member.endpoint)", member.status.rawValue, tags.joined(separator: ",")]
  }

  /// Returns the text of each object in a valid JSON array.
  private static func objects(in array: String) -> [Substring] {
    let bytes: String.UTF8View = array.utf8
    var objects: [Substring] = []
    var starts: [String.Index] = []
    var isInString: Bool = false
    var isEscaped: Bool = false
    for index in bytes.indices {
      switch Unicode.Scalar(bytes[index]) {
      case _ where isEscaped: isEscaped = false
      case "\\": isEscaped = true
      case "\"": isInString.toggle()
      case "{" where !isInString: starts.append(index)
      case "}" where !isInString:
        if let start = starts.popLast(), starts.isEmpty { objects.append(Substring(bytes[start...index])) }
      default: break
      }
    }
    return objects
  }
}
