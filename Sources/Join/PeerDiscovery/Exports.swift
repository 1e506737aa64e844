// These types belong to the API of PeerDiscovery, so that its users need only one import.
//
// Their modules are not exported whole, because they also have the names of the first release. Some of those, such as
// `Environment` and `HTTPRequest`, would be ambiguous in a program that also imports Hummingbird.

@_exported public import struct JoinDiscovery.CloudRequest
@_exported public import struct JoinDiscovery.DiscoveryContext
@_exported public import struct JoinDiscovery.DiscoveryError
@_exported public import protocol JoinDiscovery.DiscoveryProvider
@_exported public import struct JoinDiscovery.EntryError
@_exported public import struct JoinDiscovery.ErrorResponse
@_exported public import protocol JoinDiscovery.HTTPMessage
@_exported public import struct JoinDiscovery.MachineFilter
@_exported public import enum JoinDiscovery.OptionRule
@_exported public import struct JoinDiscovery.OptionSpec
@_exported public import struct JoinDiscovery.ProviderDeclaration
@_exported public import struct JoinDiscovery.ProviderOption
@_exported public import struct JoinDiscovery.ResolvedOptions
@_exported public import enum JoinDiscovery.RowResult
@_exported public import struct JoinDiscovery.SeedPage
@_exported public import struct JoinDiscovery.TLSOptions
@_exported public import enum JoinDiscovery.UntrustedText
@_exported public import enum JoinDiscovery.ValueOrigin
@_exported public import struct JoinMembership.DriverCapabilities
@_exported public import struct JoinMembership.JoinContext
@_exported public import struct JoinMembership.LiveMembers
@_exported public import struct JoinMembership.LocalAddresses
@_exported public import struct JoinMembership.Member
@_exported public import protocol JoinMembership.MembershipDriver
@_exported public import struct JoinMembership.MembershipError
@_exported public import enum JoinMembership.MembershipEvent
@_exported public import struct JoinMembership.SeedOutcome
@_exported public import enum JoinPrimitives.AddressType
@_exported public import struct JoinPrimitives.HostPort
@_exported public import enum JoinPrimitives.HostPortError
@_exported public import struct JoinPrimitives.IPAddress
@_exported public import struct JoinPrimitives.Secret
@_exported public import struct JoinPrimitives.Seed
@_exported public import struct RetryJoin.RetryJoinExhausted
@_exported public import struct RetryJoin.RetryJoinStatus

#if Clouds
  @_exported public import struct CloudHTTP.Authorization
  @_exported public import struct CloudHTTP.CloudClient
  @_exported public import struct CloudHTTP.ErrorClassification
  @_exported public import struct CloudHTTP.ListPage
  @_exported public import struct CloudHTTP.LossyArray
  @_exported public import struct CloudHTTP.ServiceEndpoint
#endif
