using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Writes a catalogue part: gzip-compressed JSON Lines, ordered by inode number and seq.</summary>
internal sealed class CatalogueWriter : IAsyncDisposable
{
    private const int PieceBytes = 1 << 16;

    private readonly IObjectWriter _object;
    private readonly MemoryStream _compressed = new();
    private readonly GZipStream _gzip;
    private (ulong Ino, ulong Seq) _last;

    /// <summary>Starts a new part.</summary>
    public CatalogueWriter(IObjectStore store, string key, long expectedBytes)
    {
        _object = store.Create(key, expectedBytes);
        _gzip = new GZipStream(_compressed, CompressionLevel.Fastest, leaveOpen: true);
    }

    /// <summary>Sorts the records and writes them as one part. Writes nothing if there are none.</summary>
    public static async Task WriteAsync(
        IObjectStore store, string key, IReadOnlyCollection<InodeRecord> records, CancellationToken cancellationToken)
    {
        if (records.Count == 0)
            return;
        await using var writer = new CatalogueWriter(store, key, 0);
        foreach (var record in records.OrderBy(record => (record.Ino, record.Seq, record.Time)))
            await writer.AddAsync(record, cancellationToken);
        await writer.CompleteAsync(cancellationToken);
    }

    /// <summary>Adds the next record.</summary>
    public ValueTask AddAsync(InodeRecord record, CancellationToken cancellationToken)
    {
        Compress(record);
        return _compressed.Length >= PieceBytes ? SendAsync(cancellationToken) : ValueTask.CompletedTask;
    }

    /// <summary>Completes the object, which adds it to the catalogue.</summary>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        await _gzip.DisposeAsync();
        await SendAsync(cancellationToken);
        await _object.CompleteAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _gzip.DisposeAsync();
        await _compressed.DisposeAsync();
        await _object.DisposeAsync();
    }

    private void Compress(InodeRecord record)
    {
        if ((record.Ino, record.Seq).CompareTo(_last) < 0)
            throw new InvalidOperationException("Records must be added in ascending order.");
        _last = (record.Ino, record.Seq);
        JsonSerializer.Serialize(_gzip, record, CatalogueJson.Default.InodeRecord);
        _gzip.WriteByte((byte)'\n');
    }

    private async ValueTask SendAsync(CancellationToken cancellationToken)
    {
        await _object.WriteAsync(_compressed.GetBuffer().AsMemory(0, (int)_compressed.Length), cancellationToken);
        _compressed.SetLength(0);
    }
}
