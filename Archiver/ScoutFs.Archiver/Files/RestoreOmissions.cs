using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Files;

/// <summary>Finds what the restore of a directory has left out, by comparing its paths with all that the catalogue
/// has. So it does not depend on why an entry was not selected.</summary>
internal sealed class RestoreOmissions(CatalogueScan catalogue, NameRules rules)
{
    // Guarded by itself. Hashes take less memory than paths.
    private readonly HashSet<ulong> _seen = [];

    // By directory: the total length of the names that were reported as left out.
    private readonly Dictionary<ulong, ulong> _omittedBytes = [];

    /// <summary>Notes a path below the top that was restored, or reported as failed. Thread-safe.</summary>
    /// <returns>Whether it is new.</returns>
    public bool See(string path)
    {
        ulong hash = BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(RecordText.Encode(path))));
        lock (_seen)
            return _seen.Add(hash);
    }

    /// <summary>Reports each other path that a directory has had below it up to a time, with its version.</summary>
    public async Task FindAsync(ulong top, long time, Action<string, InodeRecord> report, CancellationToken end)
    {
        var tree = await CatalogueTree.FindAsync(catalogue, top, time, long.MinValue, end);
        await foreach (var record in tree.ReadAsync(end))
        {
            foreach (var link in record.Links.Where(link => See(tree.PathOf(link, rules))))
            {
                Count(_omittedBytes, link);
                report(tree.PathOf(link, rules), record);
            }
        }
    }

    /// <summary>The restored directories, top first, that had entries which are neither in their tree nor reported. The
    /// size of a directory is the total length of its names.</summary>
    public async Task<List<string>> ListIncompleteAsync(
        IReadOnlyList<InodeRecord> directories, CatalogueTree tree, CancellationToken end)
    {
        var lengths = new Dictionary<ulong, ulong>(_omittedBytes);
        await foreach (var link in tree.ReadAsync(end).SelectMany(record => record.Links))
            Count(lengths, link);
        return [.. directories.Where(one => one.Size > lengths.GetValueOrDefault(one.Ino))
            .Select(one => one.Ino == directories[0].Ino ? "" : tree.PathOf(one.Links[0], rules))];
    }

    private static void Count(Dictionary<ulong, ulong> lengths, LinkRecord link)
    {
        int length = NameText.TryEncode(RecordText.Decode(link.Name), out byte[] name) ? name.Length : 0;
        lengths[link.Directory] = lengths.GetValueOrDefault(link.Directory) + (ulong)length;
    }
}
