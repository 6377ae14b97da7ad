using System.Runtime.InteropServices;

namespace ScoutFs.Platform.Linux;

/// <summary>The fields of <c>struct statfs</c> that are in use, on x64 and Arm64.</summary>
[StructLayout(LayoutKind.Explicit, Size = 120)]
public struct StatFs
{
    [FieldOffset(0)]
    public long Type;

    [FieldOffset(56)]
    public ulong Id;
}
