// Re-exported for source compatibility with code that expects `LocalAddresses` in this module.
@_exported public import struct JoinMembership.LocalAddresses
