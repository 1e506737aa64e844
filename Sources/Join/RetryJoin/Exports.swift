// An earlier release declared this type here.
@_exported public import struct JoinMembership.LocalAddresses
