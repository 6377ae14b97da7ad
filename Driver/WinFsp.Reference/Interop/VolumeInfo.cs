using System;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Fsp.Interop;

/// <summary>Size, free space and label of a volume.</summary>
[StructLayout(LayoutKind.Sequential)]
public struct VolumeInfo
{
    public ulong TotalSize;
    public ulong FreeSize;
    private ushort _labelBytes;
    private LabelUnits _label;

    /// <summary>Sets the label, truncated to 32 UTF-16 code units.</summary>
    public void SetVolumeLabel(string Value)
    {
        ReadOnlySpan<char> kept = Value.AsSpan(0, Math.Min(Value.Length, LabelUnits.Length));
        _labelBytes = (ushort)(kept.Length * sizeof(char));
        _label = default;
        kept.CopyTo(_label);
    }

    /// <summary>The label. In the real package, only native code reads it.</summary>
    internal readonly string VolumeLabel => ((ReadOnlySpan<char>)_label)[..(_labelBytes / sizeof(char))].ToString();

    [InlineArray(Length)]
    private struct LabelUnits
    {
        public const int Length = 32;
        private char _first;
    }
}
