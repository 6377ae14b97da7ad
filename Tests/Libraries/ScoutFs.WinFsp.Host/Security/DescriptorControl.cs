using System;

namespace ScoutFs.WinFsp.Host.Security;

/// <summary>Control word of a security descriptor.</summary>
[Flags]
public enum DescriptorControl : ushort
{
    None = 0,
    DaclPresent = 0x0004,
    SaclPresent = 0x0010,
    DaclAutoInheritRequired = 0x0100,
    DaclAutoInherited = 0x0400,
    DaclProtected = 0x1000,
    SelfRelative = 0x8000,
}
