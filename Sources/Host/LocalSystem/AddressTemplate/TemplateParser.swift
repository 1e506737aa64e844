/// A part of a parsed template.
enum TemplateNode {
  case text(String)
  /// `{{ pipeline }}`
  case action(TemplatePipeline)
  case block(TemplateBlock)
  case breakRange, continueRange
}

/// An `if`, `with` or `range` with its branches.
struct TemplateBlock {
  enum Keyword: String { case `if`, with, range }

  let keyword: Keyword
  let pipeline: TemplatePipeline
  var nodes: [TemplateNode] = []
  var elseNodes: [TemplateNode] = []
}

/// A value or function call, and any number of function calls after `|`. Go calls each of them a command.
///
/// A function after `|` receives the previous result as its last argument.
struct TemplatePipeline {
  /// The variables that get the result.
  var variables: [String] = []
  /// Whether the variables already exist, which a template expresses by `=` instead of `:=`.
  var isAssignment = false
  /// Each command is a function or value with its arguments.
  var commands: [[TemplateOperand]] = []
  let offset: Int
}

/// A value or function with the fields that follow it: `$address.SockAddr.NetIP`.
struct TemplateOperand {
  enum Term {
    /// `.`, the current value, which Go calls the dot.
    case dot
    case value(TemplateValue)
    /// A literal number, which takes the type of the parameter that receives it.
    case number(TemplateNumber)
    case variable(String)
    case function(TemplateFunction)
    case pipeline(TemplatePipeline)
  }

  let term: Term
  var fields: [String] = []
  let offset: Int

  /// Whether the operand is a constant, or the dot without fields.
  var isConstantOrBareDot: Bool {
    switch term {
    case .dot, .value, .number: fields.isEmpty
    case .variable, .function, .pipeline: false
    }
  }
}

/// Parses a template. As in Go, the names in parts that are never evaluated are checked, too.
struct TemplateParser {
  /// A block whose `end` has not been read yet.
  private struct OpenBlock {
    var block: TemplateBlock
    let offset: Int
    let outerVariables: Set<String>
    /// Whether it is an `else if`, whose `end` also closes the block before it.
    let isChained: Bool
    var isInElse: Bool = false
  }

  private var scanner: TemplateScanner
  private var variables: Set<String> = ["$"]
  /// The nodes outside of all blocks.
  private var nodes: [TemplateNode] = []
  /// The innermost one is last.
  private var openBlocks: [OpenBlock] = []
  /// The number of open blocks and parentheses.
  private var depth = 0

  static func parse(_ text: String) throws(TemplateError) -> [TemplateNode] {
    var parser = TemplateParser(scanner: TemplateScanner(text))
    while true {
      let text = try parser.scanner.readText()
      if !text.isEmpty { parser.add(.text(text)) }
      guard parser.scanner.isInAction else { break }
      try parser.readAction()
    }
    guard let open = parser.openBlocks.last else { return parser.nodes }
    throw TemplateError("'\(open.block.keyword)' without '{{ end }}'", at: open.offset)
  }

  /// Reads everything from after `{{` to after `}}`.
  private mutating func readAction() throws(TemplateError) {
    scanner.skipSpaces()
    let start = scanner
    let word = (try? scanner.readName()) ?? ""
    switch word {
    case "end" where openBlocks.isEmpty, "else" where openBlocks.isEmpty:
      throw TemplateError("'\(word)' without 'if', 'with' or 'range'", at: start.offset)
    case "end": closeBlock()
    case "else": try openElse(at: start.offset)
    case "break", "continue":
      guard openBlocks.contains(where: { $0.block.keyword == .range && !$0.isInElse }) else {
        throw TemplateError("'\(word)' outside of 'range'", at: start.offset)
      }
      add(word == "break" ? .breakRange : .continueRange)
    case "define", "block", "template":
      throw TemplateError("'\(word)' is not supported in address templates", at: start.offset)
    default:
      if let keyword = TemplateBlock.Keyword(rawValue: word) {
        try openBlock(keyword, at: start.offset, isChained: false)
      } else {
        scanner = start
        add(.action(try parsePipeline()))
      }
    }
    scanner.skipSpaces()
    guard scanner.skipActionEnd() else { throw scanner.unexpectedCharacterError }
  }

  /// Adds a node to the branch that is being read.
  private mutating func add(_ node: TemplateNode) {
    guard let last = openBlocks.indices.last else { return nodes.append(node) }
    if openBlocks[last].isInElse { return openBlocks[last].block.elseNodes.append(node) }
    openBlocks[last].block.nodes.append(node)
  }

  private mutating func openBlock(_ keyword: TemplateBlock.Keyword, at offset: Int, isChained: Bool)
    throws(TemplateError)
  {
    try increaseDepth()
    let outerVariables = variables
    let block = TemplateBlock(keyword: keyword, pipeline: try parsePipeline(isRange: keyword == .range))
    openBlocks.append(OpenBlock(block: block, offset: offset, outerVariables: outerVariables, isChained: isChained))
  }

  private mutating func openElse(at offset: Int) throws(TemplateError) {
    let last = openBlocks.count - 1
    if exchange(&openBlocks[last].isInElse, with: true) { throw TemplateError("unexpected second 'else'", at: offset) }
    scanner.skipSpaces()
    let start = scanner
    guard openBlocks[last].block.keyword == .if, try scanner.readName() == "if" else { return scanner = start }
    try openBlock(.if, at: start.offset, isChained: true)
  }

  private mutating func closeBlock() {
    while let open = openBlocks.popLast() {
      variables = open.outerVariables
      depth -= 1
      add(.block(open.block))
      if !open.isChained { return }
    }
  }

  private mutating func increaseDepth() throws(TemplateError) {
    depth += 1
    guard depth <= AddressTemplate.maximumDepth else {
      throw TemplateError(
        "the template has more than \(AddressTemplate.maximumDepth) nested blocks and parentheses", at: scanner.offset)
    }
  }
}

// MARK: - Pipelines

extension TemplateParser {
  /// Parses a pipeline up to the end of the action or to a closing parenthesis.
  private mutating func parsePipeline(isRange: Bool = false) throws(TemplateError) -> TemplatePipeline {
    scanner.skipSpaces()
    var pipeline = TemplatePipeline(offset: scanner.offset)
    try parseVariables(of: &pipeline, isRange: isRange)
    scanner.skipSpaces()
    while !scanner.isAtActionEnd, scanner.next != ")" {
      let offset = scanner.offset
      let command = try parseCommand()
      // As in Go, the parser accepts variables and fields after '|'. The evaluator refuses them.
      if !pipeline.commands.isEmpty, command[0].isConstantOrBareDot {
        throw TemplateError("a value cannot follow '|', only a function can", at: offset)
      }
      pipeline.commands.append(command)
      scanner.skipSpaces()
    }
    guard !pipeline.commands.isEmpty else { throw TemplateError("missing value", at: scanner.offset) }
    return pipeline
  }

  /// Parses `$name :=` or `$name =`, and in a range also `$index, $element :=`.
  private mutating func parseVariables(
    of pipeline: inout TemplatePipeline, isRange: Bool
  ) throws(TemplateError) {
    let start = scanner
    while scanner.next == "$" {
      pipeline.variables.append(try scanner.readVariable())
      scanner.skipSpaces()
      pipeline.isAssignment = scanner.skip("=")
      if pipeline.isAssignment || scanner.skip(":=") { break }
      let hasComma = scanner.skip(",")
      if !hasComma, pipeline.variables.count == 1 {
        // The pipeline does not set the variable, but begins with its value.
        scanner = start
        pipeline.variables = []
        return
      }
      guard hasComma, isRange, pipeline.variables.count == 1 else {
        let message =
          hasComma
          ? "too many variables: 'range' can set two, and other actions one" : "missing ':=' after the variables"
        throw TemplateError(message, at: scanner.offset)
      }
      scanner.skipSpaces()
      guard scanner.next == "$" else { throw scanner.unexpectedCharacterError }
    }
    variables.formUnion(pipeline.variables)
  }

  /// Parses a function or value with its arguments, and skips the '|' after them. As in Go, an action may end with '|'.
  private mutating func parseCommand() throws(TemplateError) -> [TemplateOperand] {
    var operands: [TemplateOperand] = []
    repeat {
      if let operand = try parseOperand() { operands.append(operand) }
    } while scanner.skipSpaces()
    guard !operands.isEmpty, scanner.skip("|") || scanner.isAtActionEnd || scanner.next == ")" else {
      throw scanner.unexpectedCharacterError
    }
    return operands
  }

  /// Parses a value or function with its fields. Returns nil if none begins here.
  private mutating func parseOperand() throws(TemplateError) -> TemplateOperand? {
    let offset = scanner.offset
    var operand: TemplateOperand
    if !scanner.isAtNumber, scanner.skip(".") {
      let name = try scanner.readName()
      operand = TemplateOperand(term: .dot, fields: name.isEmpty ? [] : [name], offset: offset)
    } else {
      guard let term = try parseTerm() else { return nil }
      operand = TemplateOperand(term: term, offset: offset)
    }
    while !operand.isConstantOrBareDot, !scanner.isAtNumber, scanner.skip(".") {
      let name = try scanner.readName()
      guard !name.isEmpty else { throw scanner.unexpectedCharacterError }
      operand.fields.append(name)
    }
    return operand
  }

  /// Parses a value or function without fields. Returns nil if none begins here.
  private mutating func parseTerm() throws(TemplateError) -> TemplateOperand.Term? {
    if scanner.isAtNumber { return .number(try scanner.readNumber()) }
    let offset = scanner.offset
    switch scanner.next {
    case "\"": return .value(.string(try scanner.readString()))
    case "`": return .value(.string(try scanner.readRawString()))
    case "'":
      let characters = try scanner.readString().unicodeScalars
      guard let character = characters.first, characters.count == 1 else {
        throw TemplateError(
          "single quotes can only contain one character; use double quotes for a string", at: offset)
      }
      return .number(TemplateNumber(character))
    case "$":
      let name = try scanner.readVariable()
      guard variables.contains(name) else { throw TemplateError("unknown variable '\(name)'", at: offset) }
      return .variable(name)
    case "(":
      try increaseDepth()
      _ = scanner.skip("(")
      let pipeline = try parsePipeline()
      guard scanner.skip(")") else { throw TemplateError("the parenthesis is not closed", at: offset) }
      depth -= 1
      return .pipeline(pipeline)
    default:
      let name = try scanner.readName()
      switch name {
      case "": return nil
      case "true", "false": return .value(.boolean(name == "true"))
      case "nil": return .value(.nil)
      default: return .function(try function(named: name, at: offset))
      }
    }
  }

  private func function(named name: String, at offset: Int) throws(TemplateError) -> TemplateFunction {
    if let function = TemplateFunction(rawValue: name) { return function }
    let suggestion = TemplateError.suggestion(for: name, among: TemplateFunction.allCases.map(\.rawValue))
    throw TemplateError("unknown function '\(name)'\(suggestion)", at: offset)
  }
}
