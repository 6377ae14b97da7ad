using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Finds the next items in the input trees of the running log merge.</summary>
/// <remarks>Inputs never change, so a tree is searched again only after the merge has passed its next key. Otherwise
/// each part of a merge would read blocks of every mount's tree. Holder only.</remarks>
internal sealed class MergeInputs
{
    private ulong _inputSeq;
    private Input[] _inputs = [];

    /// <summary>Finds the lowest key of any input within a range.</summary>
    /// <returns>None, whether there is one, and the key; or a read error.</returns>
    public async ValueTask<(FsError Error, bool IsFound, ItemKey Key)> FindItemAsync(
        LeaderTransaction transaction, ulong inputSeq, LogMergeRange range)
    {
        if (_inputSeq != inputSeq)
        {
            _inputSeq = inputSeq;
            _inputs =
            [
                .. transaction.Logs.Values.Where(log => log.IsInputOf(inputSeq))
                    .Select(static log => new Input(log.ItemRoot)),
            ];
        }

        var minKey = range.End;
        bool isFound = false;
        using var cursor = new BtreeCursor(transaction.Cache);
        foreach (var input in _inputs)
        {
            if (range.Start < input.From || (input.HasNext && range.Start > input.Next))
            {
                cursor.SetRoot(input.Root);
                var status = await cursor.SeekAsync(range.Start, CancellationToken.None);
                if (status == BtreeStatus.Corrupt)
                    return (transaction.ErrorOf(cursor, status), false, default);
                input.From = range.Start;
                input.HasNext = status == BtreeStatus.Found;
                input.Next = input.HasNext ? cursor.Key : default;
            }

            if (input.HasNext && input.Next <= minKey)
            {
                minKey = input.Next;
                isFound = true;
            }
        }

        return (FsError.None, isFound, minKey);
    }

    /// <summary>The inputs that have items between the start of the range last searched and a key.</summary>
    public List<BtreeRoot> RootsUpTo(ItemKey end) =>
        [.. _inputs.Where(input => input.HasNext && input.Next <= end).Select(static input => input.Root)];

    // The first item at or after From is Next. The initial values make any key miss.
    private sealed class Input(BtreeRoot root)
    {
        public ItemKey From = ItemKey.Max;
        public ItemKey Next;
        public bool HasNext = true;

        public BtreeRoot Root { get; } = root;
    }
}
