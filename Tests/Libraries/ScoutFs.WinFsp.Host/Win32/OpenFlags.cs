using System;

namespace ScoutFs.WinFsp.Host.Win32;

/// <summary>The FILE_FLAG_ values of CreateFile.</summary>
[Flags]
public enum OpenFlags : uint
{
    None = 0,
    OpenNoRecall = 0x0010_0000,
    OpenReparsePoint = 0x0020_0000,
    BackupSemantics = 0x0200_0000,
    DeleteOnClose = 0x0400_0000,
    SequentialScan = 0x0800_0000,
    RandomAccess = 0x1000_0000,
    NoBuffering = 0x2000_0000,
    Overlapped = 0x4000_0000,
    WriteThrough = 0x8000_0000,
}
