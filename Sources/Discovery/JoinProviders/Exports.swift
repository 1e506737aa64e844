// An earlier release declared these types here.
@_exported public import struct JoinDiscovery.MachineFilter
@_exported public import enum JoinDiscovery.RowResult
