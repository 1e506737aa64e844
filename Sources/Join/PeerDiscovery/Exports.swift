// The public types of these modules belong to the API of PeerDiscovery, so that its users need only one import.

@_exported public import JoinDiscovery
@_exported public import JoinMembership
@_exported public import JoinPrimitives
@_exported public import RetryJoin

#if Clouds
  @_exported public import CloudHTTP
#endif
