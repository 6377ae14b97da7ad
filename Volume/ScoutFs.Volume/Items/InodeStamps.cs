using System.Threading;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Items;

/// <summary>Change stamps of inodes. While an inode's stamp stays the same, so do the items that it covers.</summary>
/// <remarks>Several inodes share each stamp. Changed under the mount lock, and read without it.</remarks>
public sealed class InodeStamps
{
    /// <summary>The number of stamps.</summary>
    public const int Count = 2048;

    // Many lock groups use only their first few inode numbers.
    private const ulong GroupOffset = 97;

    private readonly long[] _stamps = new long[Count];

    /// <summary>The index of an inode's stamp.</summary>
    public static int IndexOf(ulong ino) => (int)((ino + (ino / FormatConstants.LockGroupSize * GroupOffset)) % Count);

    /// <summary>The current stamp of an inode.</summary>
    public long Of(ulong ino) => Volatile.Read(ref _stamps[IndexOf(ino)]);

    /// <summary>Records a change of an inode.</summary>
    public void Advance(ulong ino) => AdvanceAt(IndexOf(ino));

    /// <summary>Records that the inodes of an inclusive key range may change.</summary>
    public void Advance(in ItemKey start, in ItemKey end)
    {
        if (start.Zone > KeyZone.Fs || end.Zone < KeyZone.Fs)
            return;
        ulong span = start.Zone == end.Zone ? end.First.Value - start.First.Value : ulong.MaxValue;
        for (uint i = 0; i < Count && i <= span; i++)
            AdvanceAt(span < Count ? IndexOf(start.First.Value + i) : (int)i);
    }

    private void AdvanceAt(int index) => Volatile.Write(ref _stamps[index], _stamps[index] + 1);
}
