using System;
using System.Collections.Generic;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Simulation;

/// <summary>A write that is not durable yet.</summary>
internal sealed class SimWrite
{
    private readonly long _firstPage;
    private readonly SimPage[] _pages;

    public SimWrite(SimDiskView view, long firstPage, SimPage[] pages)
    {
        View = view;
        _firstPage = firstPage;
        _pages = pages;
    }

    /// <summary>Earlier completions first, then what is under way.</summary>
    public static Comparison<SimWrite> ByCompletion { get; } =
        static (left, right) => SortOf(left).CompareTo(SortOf(right));

    /// <summary>Who wrote it.</summary>
    public SimDiskView View { get; }

    /// <summary>Number of its completion, 0 while under way.</summary>
    public long Completion { get; set; }

    /// <summary>The writer has been told that it is done.</summary>
    public bool IsComplete => Completion != 0;

    /// <summary>Stores all of it.</summary>
    public void Apply(SparsePages pages)
    {
        for (int i = 0; i < _pages.Length; i++)
            pages.Set(_firstPage + i, _pages[i]);
    }

    /// <summary>A part of it, page by page, as tearing leaves it.</summary>
    /// <param name="prng">Decides what is left.</param>
    /// <param name="atomicBytes">Pieces that stay whole.</param>
    /// <param name="wholePage">Page that stays whole as well; null: none.</param>
    /// <param name="below">What the pages hold where the write was lost.</param>
    public IEnumerable<SimWrite> Torn(Prng prng, int atomicBytes, long? wholePage, SparsePages below)
    {
        int piecesOfPage = SimPage.SizeBytes / atomicBytes;
        int front = prng.NextInt32(2) == 0 ? prng.NextInt32((_pages.Length * piecesOfPage) + 1) : -1;
        for (int i = 0; i < _pages.Length; i++)
        {
            long page = _firstPage + i;
            int keptMask = 0;
            bool? isWhole = null;
            for (int piece = 0; piece < piecesOfPage; piece++)
            {
                bool isKept = front >= 0 ? (i * piecesOfPage) + piece < front : prng.NextInt32(2) == 0;
                if (page == wholePage)
                    isKept = isWhole ??= isKept;
                keptMask |= isKept ? 1 << piece : 0;
            }

            if (keptMask == 0)
                continue;
            _ = below.TryGet(page, out var old);
            bool isAllNew = keptMask == (1 << piecesOfPage) - 1 || old == _pages[i];
            yield return new SimWrite(View, page, [isAllNew ? _pages[i] : Mix(old, _pages[i], keptMask, atomicBytes)]);
        }
    }

    // Bit n of the mask says that piece n comes from the new page. The default page is a hole.
    private static SimPage Mix(SimPage old, SimPage written, int keptMask, int atomicBytes)
    {
        Span<byte> bytes = stackalloc byte[SimPage.SizeBytes];
        if (old != default)
            old.Span.CopyTo(bytes);
        for (int at = 0; keptMask != 0; at += atomicBytes, keptMask >>= 1)
        {
            if ((keptMask & 1) != 0)
                written.Span.Slice(at, atomicBytes).CopyTo(bytes[at..]);
        }

        return bytes.SequenceEqual(written.Span) ? written : SimPage.Of(bytes);
    }

    private static long SortOf(SimWrite write) => write.IsComplete ? write.Completion : long.MaxValue;
}
