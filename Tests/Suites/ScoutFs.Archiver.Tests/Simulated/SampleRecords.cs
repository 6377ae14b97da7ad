using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>Catalogue records that no volume has made.</summary>
internal static class SampleRecords
{
    public static InodeRecord Directory(ulong ino, ulong parent, string name) => new()
    {
        Ino = ino,
        Time = 1000,
        Mode = 0x41ed,
        Links = [new LinkRecord { Directory = parent, Name = name }],
    };

    public static InodeRecord File(ulong ino, ulong parent) => Directory(ino, parent, $"file{ino}") with
    {
        Mode = 0x81a4,
        Size = 1,
        Copy = new CopyRecord
        {
            Key = ArchiveKeys.OfContents(SimulatedVolume.Fsid, ino, 0),
            Version = 0,
            Size = 1,
            Bytes = 1,
            Sha256 = ContentsPiece.HashOf(BitConverter.GetBytes(ino)),
        },
    };

    /// <summary>The inodes that "versions" lists for a path.</summary>
    public static async Task<IEnumerable<ulong>> FindAsync(ArchiveView store, string path, bool ignoresCase = false)
    {
        var scan = new CatalogueScan(store, SimulatedVolume.Fsid);
        var history = await PathHistory.FindAsync(scan, path.Split('/'), new NameRules(null, ignoresCase), default);
        return history.Versions.Select(version => version.Record.Ino);
    }

    /// <summary>All records or index entries that have not expired, as text.</summary>
    public static async Task<List<string>> ListAsync(ArchiveView store, KeyRanges keys)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(store, SimulatedVolume.Fsid, keys, default);
        Assert.That(await catalogue.FindGapsAsync(default), Is.Empty);
        return await catalogue.ReadAsync(gap => Assert.Fail(gap.Message), default)
            .Select(line => $"{line.Ino} {(line.IsGone ? 0 : line.Seq)} {line.Time} {line.Copy?.Version}")
            .ToListAsync();
    }
}
