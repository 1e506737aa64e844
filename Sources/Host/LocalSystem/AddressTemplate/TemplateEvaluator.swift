/// Evaluates a parsed template with the addresses of a machine.
struct TemplateEvaluator {
  /// How the evaluation continues after a list of nodes.
  private enum Flow { case next, breakRange, continueRange }

  private let localAddresses: LocalAddresses
  /// The value of `.`, which Go calls the dot.
  private var dot: TemplateValue
  private var variables: [(name: String, value: TemplateValue)]
  private var output = ""
  private var commandCount = 0

  /// Returns the output of a template. At its start, the dot is the list of all addresses.
  static func evaluate(
    _ nodes: [TemplateNode], _ localAddresses: LocalAddresses
  ) throws(TemplateError) -> String {
    let dot = TemplateValue.addresses(localAddresses.all)
    var evaluator = TemplateEvaluator(localAddresses: localAddresses, dot: dot, variables: [("$", dot)])
    _ = try evaluator.evaluate(nodes)
    return evaluator.output
  }

  private mutating func evaluate(_ nodes: [TemplateNode]) throws(TemplateError) -> Flow {
    for node in nodes {
      switch node {
      case .text(let text): output += text
      case .action(let pipeline):
        let value = try evaluate(pipeline)
        if pipeline.variables.isEmpty { output += value.isNil ? "<no value>" : value.description }
        try checkCount(output.utf8.count, at: pipeline.offset)
      case .block(let block):
        let (outerDot, outerVariableCount) = (dot, variables.count)
        let value = try evaluate(block.pipeline)
        let flow: Flow
        if block.keyword == .range {
          flow = try evaluateRange(block, over: value)
        } else {
          if block.keyword == .with, value.isTrue { dot = value }
          flow = try evaluate(value.isTrue ? block.nodes : block.elseNodes)
        }
        dot = outerDot
        variables.removeSubrange(outerVariableCount...)
        if flow != .next { return flow }
      case .breakRange: return .breakRange
      case .continueRange: return .continueRange
      }
    }
    return .next
  }

  /// Evaluates a `range` over the elements of a value.
  private mutating func evaluateRange(
    _ block: TemplateBlock, over value: TemplateValue
  ) throws(TemplateError) -> Flow {
    let pipeline = block.pipeline
    guard let elements = value.elements else {
      throw TemplateError("'range' cannot iterate over a value of type \(value.typeName)", at: pipeline.offset)
    }
    let variableCount = variables.count
    // With two names, the loop sets the last two variables. With `range $, $ = …`, `$` may be the only one.
    guard variableCount >= pipeline.variables.count else {
      throw TemplateError("'range' needs two different variables; declare them with ':='", at: pipeline.offset)
    }
    if elements.isEmpty { return try evaluate(block.elseNodes) }
    for (index, element) in elements.enumerated() {
      // The last variables are those that `:=` has declared: the index, if there are two, and the element. As in
      // Go 1.19, `=` also sets the last variables, even if the template names others.
      if !pipeline.variables.isEmpty { variables[variableCount - 1].value = element }
      if pipeline.variables.count > 1 { variables[variableCount - 2].value = .int(index) }
      dot = element
      let flow = try evaluate(block.nodes)
      variables.removeSubrange(variableCount...)
      if flow == .breakRange { break }
    }
    return .next
  }

  /// Throws if a value has too many elements or bytes.
  private func checkCount(_ count: Int, at offset: Int) throws(TemplateError) {
    guard count <= AddressTemplate.maximumResultLength else {
      throw TemplateError(
        "the result has more than \(AddressTemplate.maximumResultLength) bytes or elements", at: offset)
    }
  }
}

// MARK: - Pipelines

extension TemplateEvaluator {
  private mutating func evaluate(_ pipeline: TemplatePipeline) throws(TemplateError) -> TemplateValue {
    var previous: TemplateValue?
    for command in pipeline.commands { previous = try evaluate(command, after: previous) }
    let result = previous ?? .nil
    for name in pipeline.variables {
      if !pipeline.isAssignment {
        variables.append((name, result))
      } else if let index = variables.lastIndex(where: { $0.name == name }) {
        variables[index].value = result
      } else {
        throw TemplateError("unknown variable '\(name)'; declare it with ':='", at: pipeline.offset)
      }
    }
    return result
  }

  /// Evaluates a command. `previous` is the result of the command before it, and becomes the last argument.
  private mutating func evaluate(
    _ command: [TemplateOperand], after previous: TemplateValue?
  ) throws(TemplateError) -> TemplateValue {
    let first = command[0]
    commandCount += 1
    guard commandCount <= AddressTemplate.maximumCommands else {
      throw TemplateError(
        "the template needs more than \(AddressTemplate.maximumCommands) steps", at: first.offset)
    }
    var arguments = command.dropFirst()
    if first.fields.last == "Attr", previous == nil { return try callAttr(of: first, arguments) }
    if let previous { arguments.append(TemplateOperand(term: .value(previous), offset: first.offset)) }
    if case .function(let function) = first.term, first.fields.isEmpty {
      return try call(function, arguments, at: first.offset)
    }
    guard arguments.isEmpty else {
      throw TemplateError("only a function can have arguments", at: first.offset)
    }
    if case .value(.nil) = first.term {
      throw TemplateError("'nil' can only be the argument of a function", at: first.offset)
    }
    return try evaluate(first)
  }

  private mutating func evaluate(_ operand: TemplateOperand) throws(TemplateError) -> TemplateValue {
    var value: TemplateValue
    switch operand.term {
    case .dot: value = dot
    case .value(let constant): value = constant
    case .number(let number):
      // Only a number with a decimal point or an exponent has a `float`.
      guard let typed = number.float.map(TemplateValue.float) ?? number.int.map(TemplateValue.int) else {
        throw TemplateError("the number is too large", at: operand.offset)
      }
      value = typed
    case .variable(let name):
      guard let variable = variables.last(where: { $0.name == name }) else {
        throw TemplateError("unknown variable '\(name)'", at: operand.offset)
      }
      value = variable.value
    case .function(let function): value = try call(function, [], at: operand.offset)
    case .pipeline(let pipeline): value = try evaluate(pipeline)
    }
    for field in operand.fields {
      guard let member = value.member(field) else {
        throw TemplateError("a value of type \(value.typeName) has no field '.\(field)'", at: operand.offset)
      }
      value = member
    }
    return value
  }

  /// Calls the only method that has an argument: `.Attr "name"`.
  private mutating func callAttr(
    of receiver: TemplateOperand, _ arguments: ArraySlice<TemplateOperand>
  ) throws(TemplateError) -> TemplateValue {
    var receiver = receiver
    receiver.fields.removeLast()
    guard case .address(let address) = try evaluate(receiver), arguments.count == 1,
      case .value(.string(let name))? = arguments.first?.term
    else {
      throw TemplateError(
        "'.Attr' needs an address before it and the name of an attribute in quotes after it", at: receiver.offset)
    }
    do {
      return .string(try address.attribute(name))
    } catch {
      throw error.at(receiver.offset)
    }
  }
}

// MARK: - Functions

extension TemplateEvaluator {
  private mutating func call(
    _ function: TemplateFunction, _ operands: ArraySlice<TemplateOperand>, at offset: Int
  ) throws(TemplateError) -> TemplateValue {
    let parameters = function.parameters
    guard operands.count == parameters.count || function.isVariadic && operands.count > parameters.count else {
      let minimum = function.isVariadic ? "at least " : ""
      let noun = parameters.count == 1 ? "argument" : "arguments"
      throw TemplateError(
        "'\(function.rawValue)' takes \(minimum)\(parameters.count) \(noun), not \(operands.count)", at: offset)
    }
    var arguments: [TemplateValue] = []
    for operand in operands {
      let parameter = arguments.count < parameters.count ? parameters[arguments.count] : .any
      let argument = try argument(operand, for: parameter, of: function)
      // `and` and `or` stop at the first argument that decides the result.
      if function == .and, !argument.isTrue { return argument }
      if function == .or, argument.isTrue { return argument }
      arguments.append(argument)
    }
    do {
      let result = try function.call(arguments, with: localAddresses)
      try checkCount(result.count ?? 0, at: offset)
      return result
    } catch {
      throw error.at(offset)
    }
  }

  /// Evaluates an argument, and checks its type.
  private mutating func argument(
    _ operand: TemplateOperand, for parameter: TemplateFunction.Parameter, of function: TemplateFunction
  ) throws(TemplateError) -> TemplateValue {
    // As in Go, a literal number takes the type of the parameter.
    guard case .number(let number) = operand.term, parameter == .int || parameter == .uint else {
      return try check(try evaluate(operand), for: parameter, of: function, at: operand.offset)
    }
    guard let value = parameter == .int ? number.int : number.uint.map({ Int(clamping: $0) }) else {
      let expected = parameter == .int ? "an integer" : "an integer without a sign"
      throw TemplateError("'\(function.rawValue)' needs \(expected)", at: operand.offset)
    }
    return .int(value)
  }

  private func check(
    _ value: TemplateValue, for parameter: TemplateFunction.Parameter, of function: TemplateFunction, at offset: Int
  ) throws(TemplateError) -> TemplateValue {
    let expected: String
    switch (parameter, value) {
    case (.any, _), (.string, .string), (.int, .int), (.addresses, .addresses): return value
    case (.addresses, .nil): return .addresses([])
    case (.string, _): expected = "a string"
    case (.int, _): expected = "an integer"
    // In a Go template, only a literal number can have the type `uint`.
    case (.uint, _): expected = "a literal number"
    case (.addresses, _): expected = "a list of addresses"
    }
    throw TemplateError(
      "'\(function.rawValue)' needs \(expected), not a value of type \(value.typeName)", at: offset)
  }
}
