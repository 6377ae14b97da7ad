using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;

namespace ScoutFs.Benchmarks;

/// <summary>Items of one size with ascending keys.</summary>
/// <param name="first">Inode number of the first key.</param>
/// <param name="step">The distance between inode numbers.</param>
/// <param name="count">The number of items.</param>
/// <param name="seq">The seq of every item.</param>
/// <param name="value">The value of every item.</param>
internal sealed class InodeItems(ulong first, ulong step, int count, ulong seq, byte[] value) : IItemSource
{
    private ulong _ino = first;
    private int _left = count;

    /// <inheritdoc/>
    public bool TryPeek(out SourceItem item)
    {
        item = _left == 0 ? default : new SourceItem(Keys.Inode(_ino), seq, 0, value);
        return _left > 0;
    }

    /// <inheritdoc/>
    public void Advance()
    {
        _ino += step;
        _left--;
    }
}
