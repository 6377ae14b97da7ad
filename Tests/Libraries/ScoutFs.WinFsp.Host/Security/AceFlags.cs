using System;

namespace ScoutFs.WinFsp.Host.Security;

/// <summary>Flags of an entry, as Windows stores them.</summary>
[Flags]
public enum AceFlags : byte
{
    None = 0,
    ObjectInherit = 1,
    ContainerInherit = 2,
    NoPropagate = 4,
    InheritOnly = 8,
    Inherited = 0x10,
    AuditSuccess = 0x40,
    AuditFailure = 0x80,
}
