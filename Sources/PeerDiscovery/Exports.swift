// The public declarations of these modules are the API of PeerDiscovery, so that its users need only one import.
// After a change of one of them, run `scripts/docs --update`.

@_exported public import CloudHTTP
@_exported public import JoinDiscovery
@_exported public import JoinMembership
@_exported public import JoinPrimitives
@_exported public import JoinProviders
@_exported public import RetryJoin
