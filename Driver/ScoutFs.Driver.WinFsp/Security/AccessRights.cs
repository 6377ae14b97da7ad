using System;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The Windows file access mask. On directories, the data rights apply to the entries.</summary>
[Flags]
internal enum AccessRights : uint
{
    None = 0,
    ReadData = 0x1,
    WriteData = 0x2,
    AppendData = 0x4,
    ReadEa = 0x8,
    WriteEa = 0x10,
    Execute = 0x20,
    DeleteChild = 0x40,
    ReadAttributes = 0x80,
    WriteAttributes = 0x100,
    Delete = 0x10000,
    ReadControl = 0x20000,
    WriteDac = 0x40000,
    WriteOwner = 0x80000,
    Synchronize = 0x100000,
    All = 0x1f01ff,
    MaximumAllowed = 0x2000000,
    Data = ReadData | WriteData | AppendData | Execute,

    // Generic rights each map to several specific ones. Applications put them into ACLs.
    GenericAll = 0x10000000,
    GenericExecute = 0x20000000,
    GenericWrite = 0x40000000,
    GenericRead = 0x80000000,

    /// <summary>Rights that every synthesized allow entry grants.</summary>
    Always = ReadControl | ReadAttributes | ReadEa | Synchronize,

    /// <summary>Additional rights of the owner.</summary>
    Owners = Delete | WriteDac | WriteOwner | WriteEa | WriteAttributes,
}

/// <summary>The generic mapping for files.</summary>
internal static class GenericRights
{
    private const AccessRights Any = AccessRights.GenericAll | AccessRights.GenericExecute | AccessRights.GenericWrite
        | AccessRights.GenericRead;

    private const AccessRights Read =
        AccessRights.ReadData | AccessRights.ReadAttributes | AccessRights.ReadEa | Standard;

    private const AccessRights Write = AccessRights.WriteData | AccessRights.AppendData | AccessRights.WriteAttributes
        | AccessRights.WriteEa | Standard;

    private const AccessRights Execute = AccessRights.Execute | AccessRights.ReadAttributes | Standard;

    private const AccessRights Standard = AccessRights.ReadControl | AccessRights.Synchronize;

    /// <summary>Expands generic rights to the file rights that they map to.</summary>
    public static AccessRights Resolve(AccessRights rights)
    {
        if ((rights & Any) == 0)
            return rights;
        var resolved = rights & ~Any;
        resolved |= (rights & AccessRights.GenericAll) != 0 ? AccessRights.All : 0;
        resolved |= (rights & AccessRights.GenericRead) != 0 ? Read : 0;
        resolved |= (rights & AccessRights.GenericWrite) != 0 ? Write : 0;
        resolved |= (rights & AccessRights.GenericExecute) != 0 ? Execute : 0;
        return resolved;
    }
}
