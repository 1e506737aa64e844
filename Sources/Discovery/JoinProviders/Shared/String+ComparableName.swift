import CloudHTTP

extension String {
  /// A title or key in lower case, without spaces and punctuation. Separators stay, so that `IP;` is not `IP`.
  var comparableName: String {
    let scalars = lowercased().unicodeScalars.filter { scalar in
      guard scalar.isASCII else { return scalar.properties.isAlphabetic }
      return "a"..."z" ~= scalar || "0"..."9" ~= scalar || scalar == "," || scalar == ";" || scalar == "|"
    }
    return String(scalars)
  }
}

extension LazyValue.Object {
  /// Returns the value for a key, or else for one that differs from it only in letter case, spaces and punctuation.
  func value(forKeyLike name: String) -> LazyValue? {
    if keys.contains(name) { return self[name] }
    let wanted = name.comparableName
    return keys.filter { $0.comparableName == wanted }.min().map { self[$0] }
  }
}
