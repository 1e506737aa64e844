import CloudHTTP
import JoinDiscovery

/// The Auto Scaling group of an instance.
enum AutoScalingGroup {
  /// The key of the tag that contains the name of the group. Every instance of a group has it.
  static let tagKey = "aws:autoscaling:groupName"

  /// Returns the name of the group that this instance belongs to. The cache of the context keeps it.
  static func current(_ options: ResolvedOptions, in aws: AWSContext) async throws(DiscoveryError) -> String {
    do {
      return try await AWS.constant("group", in: aws.context) { () throws(DiscoveryError) in
        try await load(options, in: aws)
      }
    } catch var error {
      error.cause = "cannot determine the Auto Scaling group of this instance: \(error.cause)"
      error.remedy =
        "write the name of the group instead of asg=self" + (error.remedy.isEmpty ? "" : ", or \(error.remedy)")
      throw error
    }
  }

  private static func load(_ options: ResolvedOptions, in aws: AWSContext) async throws(DiscoveryError) -> String {
    guard let metadata = aws.metadata else {
      throw AWS.error(.configuration, "AWS_EC2_METADATA_DISABLED is true", remedy: "unset AWS_EC2_METADATA_DISABLED")
    }
    if let name = try await metadata.tag(tagKey) { return name }
    // Most instances do not allow access to their tags in the metadata service, but EC2 returns them, too.
    guard let id = try await metadata.instanceID(), let region = try await metadata.region() else {
      throw AWS.error(.configuration, "the metadata service returned no instance ID or no region", remedy: "")
    }
    let session = try AWSSession(.ec2, options, in: aws.inRegion(region))
    if let name = try await name(ofGroupWith: id, session: session) { return name }
    throw AWS.error(
      .configuration, "it does not belong to a group", remedy: "attach the instance to an Auto Scaling group")
  }

  /// Returns the name of the group that an instance belongs to; nil if it does not belong to one.
  private static func name(
    ofGroupWith instanceID: String, session: AWSSession
  ) async throws(DiscoveryError) -> String? {
    let request = AWSRequest.describeInstances(
      [FormField("InstanceId.1", instanceID)], action: "read the tags of this instance", settingsToCheck: "asg")
    let response = try await session.send(request) { response in
      try XMLElement(parsing: try await response.body.collect(limit: CloudClient.textLimit))
    }
    let instance = response["reservationSet"]?["item"]?["instancesSet"]?["item"]
    return instance?["tagSet"]?.children.first { $0["key"]?.text == tagKey }?["value"]?.text
  }
}
