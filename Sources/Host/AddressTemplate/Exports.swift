// The first release declared this type here.
@_exported public import struct LocalSystem.NetworkInterface
