using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Notes on the new volume of the slices that a rebuild has finished without a fault.</summary>
/// <remarks>They are durable and rolled back together with the files, and need no writable store.</remarks>
internal sealed class RebuildCheckpoints(IArchiveVolume volume, RebuildPlan plan)
{
    /// <summary>The step that creates the inodes of a slice.</summary>
    public const string Created = "c";

    /// <summary>The step that gives its directories their attributes.</summary>
    public const string Described = "d";

    private const string Prefix = RebuildMark.NotePrefix;

    /// <summary>The slices that have finished a step, each with the number of its files that are empty for lack of a
    /// copy.</summary>
    public async Task<Dictionary<RebuildSlice, long>> ListAsync(string step, CancellationToken cancellationToken)
    {
        var slices = plan.Slices.ToDictionary(slice => NameOf(step, slice));
        var finished = new Dictionary<RebuildSlice, long>();
        foreach (string note in await volume.ListNotesAsync(cancellationToken))
        {
            if (note.Split('=') is [var name, var value] && slices.TryGetValue(name, out var slice)
                && long.TryParse(value, CultureInfo.InvariantCulture, out long emptyCount))
                finished[slice] = emptyCount;
        }

        return finished;
    }

    /// <summary>Makes the work on a slice durable, and notes that.</summary>
    public async Task AddAsync(string step, RebuildSlice slice, long emptyCount, CancellationToken cancellationToken)
    {
        if (plan.Slices.Count == 1)
            return;
        await volume.SyncAsync(cancellationToken);
        await volume.ChangeNotesAsync(
            $"{NameOf(step, slice)}={emptyCount}", [], cancellationToken);
    }

    /// <summary>Removes the notes of all rebuilds.</summary>
    public async Task ClearAsync(CancellationToken cancellationToken)
    {
        var notes = await volume.ListNotesAsync(cancellationToken);
        if (notes.Where(note => note.StartsWith(Prefix, StringComparison.Ordinal)).ToList() is { Count: > 0 } own)
            await volume.ChangeNotesAsync(null, own, cancellationToken);
    }

    private string NameOf(string step, RebuildSlice slice) =>
        $"{Prefix}{plan.Id}.{step}.{slice.High:x}";
}
