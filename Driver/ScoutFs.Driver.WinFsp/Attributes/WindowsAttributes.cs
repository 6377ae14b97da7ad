using System;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>The FILE_ATTRIBUTE_* flags that this front end supports.</summary>
[Flags]
internal enum WindowsAttributes : uint
{
    None = 0,
    ReadOnly = 0x1,
    Hidden = 0x2,
    System = 0x4,
    Directory = 0x10,
    Archive = 0x20,
    Normal = 0x80,
    Temporary = 0x100,
    Sparse = 0x200,
    ReparsePoint = 0x400,
    Offline = 0x1000,
    NotContentIndexed = 0x2000,
    Pinned = 0x80000,
    Unpinned = 0x100000,
    RecallOnDataAccess = 0x400000,

    /// <summary>The attributes that are stored in user.DOSATTRIB.</summary>
    Stored = ReadOnly | Hidden | System | Archive | Temporary | NotContentIndexed,

    /// <summary>Not specified: the attributes do not change.</summary>
    Unchanged = uint.MaxValue,
}
