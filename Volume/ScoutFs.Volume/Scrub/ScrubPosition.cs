using System;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Scrub;

/// <summary>How far a scrub has come. The default value is the start.</summary>
/// <remarks>It consists of keys and ordinals, never of block numbers, so it stays valid while the volume changes. Nodes
/// store it across restarts: a different layout must have a different size.</remarks>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct ScrubPosition
{
    /// <summary>Seq of the volume when the scrub started.</summary>
    internal Le64 StartSeq;

    /// <summary>Next inode number of the volume when the scrub started.</summary>
    internal Le64 StartIno;

    /// <summary>Ordinal of the current root of the super block.</summary>
    internal byte Section;

    /// <summary>In a tree whose items own other structures: the smallest key that is not done.</summary>
    internal ItemKey Owner;

    /// <summary>Key of the last log tree found that was still open after the scrub started.</summary>
    internal ItemKey LastOldLog;

    /// <summary>Ordinal of the current structure of that item.</summary>
    internal byte Part;

    /// <summary>The smallest key of the current btree that is not done.</summary>
    internal ItemKey Key;

    /// <summary>The first logical block of the current srch file that is not done.</summary>
    internal Le64 SrchBlock;

    /// <summary>Parses the result of <see cref="ToString"/>.</summary>
    /// <returns>The start if the text is not a position.</returns>
    public static ScrubPosition Parse(string text)
    {
        var position = default(ScrubPosition);
        var bytes = Disk.MutableBytes(ref position);
        return Convert.TryFromBase64String(text, bytes, out int length) && length == bytes.Length ? position : default;
    }

    /// <inheritdoc/>
    public override readonly string ToString() => Convert.ToBase64String(Disk.Bytes(in this));
}
