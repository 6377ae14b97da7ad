using System.Runtime.InteropServices;

namespace ScoutFs.Soak.Archive;

/// <summary>What a thread is waiting for, where all processes see it.</summary>
[StructLayout(LayoutKind.Sequential, Size = SizeBytes)]
internal struct CallSlot
{
    public const int SizeBytes = 64;

    public int Process;
    public int Thread;

    /// <summary>Milliseconds of the machine's clock when the call began; 0: none.</summary>
    public long Since;
    public long Offset;
    public long Length;
    public int Act;

    /// <summary>Number of the file, or -1.</summary>
    public int File;
    public int IsAgent;
}
