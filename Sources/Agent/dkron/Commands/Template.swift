import ArgumentParser
import DkronAgent
import JoinPrimitives
import LocalSystem

struct Template: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "template", abstract: "Print the result of an address template on this machine.",
    discussion: "For example: \(ProgramName.current) template '{{ GetPrivateIP }}'")

  @Argument(help: "The template, in single quotes.") var template: String

  func run() throws {
    do throws(TemplateError) {
      let text = try AddressTemplate.evaluateEndpoint(template, interfaces: NetworkInterface.all())
      if text == nil { StandardError.write("warning: the template matches no address of this machine\n") }
      StandardOutput.write("\(text ?? "")\n")
    } catch {
      let excerpt = error.excerpt(of: template).split(separator: "\n").map { "\n  \($0)" }.joined()
      throw CommandFailure(
        error.dependsOnAddresses ? .temporary : .configuration,
        "cannot evaluate the template: \(error.message)\(excerpt)")
    }
  }
}
