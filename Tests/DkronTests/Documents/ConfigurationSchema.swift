import JoinPrimitives

@testable import AgentConfiguration
@testable import JoinDiscovery

/// The JSON schema `config/dkron.schema.json`, with which editors check and complete the configuration file.
///
/// It follows draft 07, the latest version that most editors support. There, a schema with `$ref` cannot have other
/// keywords, so `allOf` contains the reference.
struct ConfigurationSchema {
  private typealias Field = (key: String, value: JSONValue)

  private static let scalar: JSONValue = ["string", "number", "boolean"]

  /// The schema as text.
  let text: String

  /// Creates the schema for all settings, with the options of these providers.
  init(registry: ProviderRegistry) {
    let settings = Settings.all.flatMap { setting -> [Field] in
      [(setting.key, Self.schema(for: setting))]
        + setting.aliases.map { ($0, ["$ref": .string("#/properties/\(setting.key)")]) }
    }
    // Editors do not offer the keys of `patternProperties`.
    let otherSpellings = Settings.all.filter { $0.key.contains("-") }.map { setting -> Field in
      ("^\(setting.key.replacing("-", with: "_"))$", ["$ref": .string("#/properties/\(setting.key)")])
    }
    let unused = SchedulerSettings.all.sorted().joined(separator: "|").replacing("-", with: "[-_]")
    let providers = registry.providers.map { $0.declaration }
    let schema: JSONValue = [
      "$schema": "http://json-schema.org/draft-07/schema#",
      "$comment": "Written by `scripts/generate-docs` from the declarations of the settings and providers.",
      "title": "Configuration of dkron agent",
      "type": "object",
      "properties": .object(settings),
      "patternProperties": .object(
        otherSpellings + [
          ("^\\$schema$", ["description": "The schema of this file, for editors."]),
          ("^x-", ["description": "Ignored. Use it for YAML anchors."]),
          ("^(\(unused))$", ["description": "An option of Dkron's scheduler, which has no effect here."]),
        ]),
      "additionalProperties": false,
      "definitions": .object(Self.definitions(for: providers)),
    ]
    text = schema.text(indentedBy: 0) + "\n"
  }

  private static func schema(for setting: AnySetting) -> JSONValue {
    // The summary is written for the help, and names other options by their flags.
    var fields: [Field] = [("description", .string(setting.summary.replacing(/--(?=[a-z])/, with: "")))]
    func allow(_ values: JSONValue...) { fields.append(("anyOf", .array(values + [["$ref": "#/definitions/unset"]]))) }
    switch setting.kind {
    case .name: allow(["type": ["string", "number"]])
    // YAML reads `false`, and in version 1.1 also `off`, as a Boolean. With `type`, editors would also offer `true`.
    case .address: allow(["type": "string"], ["not": ["type": ["array", "null", "number", "object"]]])
    case .directory, .file, .secret: allow(["type": "string"])
    case .keys: allow(["type": ["string", "array"], "items": ["type": "string"]])
    case .boolean: allow(["$ref": "#/definitions/boolean"])
    case .duration: allow(["$ref": "#/definitions/duration"])
    case .number(let range): allow(number(in: range))
    case .port: allow(number(in: 1...65535))
    case .choice(let words):
      let pattern = "^(\(pattern(for: words + setting.valueAliases)))$"
      allow(["enum": .array(words.map(JSONValue.string))], ["type": "string", "pattern": .string(pattern)])
    case .tags:
      fields += [
        ("type", ["object", "array", "string", "null"]),
        ("additionalProperties", ["type": ["string", "number", "boolean", "null"]]),
        ("items", ["type": ["object", "string"]]),
      ]
    case .networks: fields += [("type", ["array", "string", "null"]), ("items", ["type": "string"])]
    case .entries:
      let entry: JSONValue = ["$ref": "#/definitions/entry"]
      fields += [("if", ["type": ["array", "null"]]), ("then", ["items": entry]), ("else", entry)]
    }
    if let text = setting.defaultText {
      fields.append(("default", Int(text) != nil || Bool(text) != nil ? .literal(text) : .string(text)))
    }
    return .object(fields)
  }

  /// Returns the schema for a whole number, which may also be a string.
  private static func number(in range: ClosedRange<Int>) -> JSONValue {
    let maximum: [Field] = range.upperBound == .max ? [] : [("maximum", .literal("\(range.upperBound)"))]
    return .object(
      [("type", ["integer", "string"]), ("pattern", "^[0-9]+$"), ("minimum", .literal("\(range.lowerBound)"))] + maximum
    )
  }

  /// Returns a regular expression for these words in any letter case.
  private static func pattern(for words: [String]) -> String {
    words.map { $0.map { "[\($0)\($0.uppercased())]" }.joined() }.joined(separator: "|")
  }

  private static func definitions(for providers: [ProviderDeclaration]) -> [Field] {
    let choices = providers.map { provider -> JSONValue in
      [
        "if": ["properties": ["provider": ["const": .string(provider.name)]], "required": ["provider"]],
        "then": ["$ref": .string("#/definitions/\(provider.name)")],
      ]
    }
    let booleans = "[01tTfF]|true|True|TRUE|false|False|FALSE|" + pattern(for: ["yes", "no", "on", "off"])
    return [
      (
        "unset",
        [
          "$comment": "A key without a value, or an empty string. With 'type', editors would offer the value null.",
          "not": ["type": ["array", "boolean", "number", "object"]], "maxLength": 0,
        ]
      ),
      (
        "boolean",
        ["type": ["boolean", "integer", "string"], "minimum": 0, "maximum": 1, "pattern": .string("^(\(booleans))$")]
      ),
      (
        "duration",
        ["anyOf": [["type": "string", "pattern": "^([0-9]*\\.?[0-9]+(ns|us|µs|μs|ms|s|m|h))+$"], ["enum": [0, "0"]]]]
      ),
      (
        "entry",
        [
          "description": "An address, a DNS name or a cloud query.",
          "type": ["string", "object"],
          "properties": ["provider": ["enum": .array(providers.map { .string($0.name) })]],
          "required": ["provider"],
          "allOf": .array(choices),
        ]
      ),
    ] + providers.map { ($0.name, schema(for: $0)) }
  }

  private static func schema(for provider: ProviderDeclaration) -> JSONValue {
    var properties: [Field] = [("provider", ["const": .string(provider.name)])]
    var patterns: [Field] = []
    for option in provider.options {
      let schema = schema(for: option)
      if option.isPrefix {
        patterns.append(("^\(option.key.replacing(".", with: "\\."))", schema))
        // `tag: {role: web}` is the same as `tag.role: web`. Consul also has an option `tag`.
        let name = String(option.key.dropLast())
        if provider.option(for: name) == nil {
          properties.append((name, ["type": "object", "additionalProperties": schema]))
        }
      } else {
        properties.append((option.key, schema))
      }
      properties += option.aliases.map { alias in
        (alias, ["$ref": .string("#/definitions/\(provider.name)/properties/\(option.key)")])
      }
    }
    // An environment variable can also contain a required option.
    let required = provider.options.filter { $0.isRequired && $0.environment.isEmpty }.map(\.key)
    return [
      "description": .string(provider.summary),
      "properties": .object(properties),
      "patternProperties": .object(patterns),
      "additionalProperties": false,
      "required": .array((["provider"] + required).map(JSONValue.string)),
    ]
  }

  private static func schema(for option: OptionSpec) -> JSONValue {
    let description = JSONValue.string(option.helpSentences.joined(separator: " "))
    if !option.choices.isEmpty {
      let choices = JSONValue.array(option.choices.map(JSONValue.string))
      return ["description": description, "anyOf": [["enum": choices], ["pattern": "^@(env|file):"]]]
    }
    let type: JSONValue = option.isList ? ["string", "number", "boolean", "array"] : scalar
    return ["description": description, "type": type]
  }
}
