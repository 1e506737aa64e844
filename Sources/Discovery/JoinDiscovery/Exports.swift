// The types for files, programs and variables belong to the API of this module.
@_exported public import LocalSystem
