using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Recalls the data that follows what readers have waited for. Thread-safe.</summary>
/// <remarks>It occupies no slot of the recall queue and reports no failure: a reader that needs the data gets a recall
/// of its own. A reader's position is known only when it waits.</remarks>
/// <param name="recall">Shared with the recalls of readers, so that no piece is fetched twice.</param>
/// <param name="maxRunning">For how many readers it works concurrently.</param>
/// <param name="staged">Receives the inode number after each step.</param>
internal sealed class RecallReadahead(ContentsRecall recall, int maxRunning, Action<ulong> staged)
{
    private const ulong MinPieces = 3;
    private const ulong MaxPieces = 32;
    private const ulong BlocksOfPiece = ContentsPiece.MaxBytes / 4096;
    private const int MaxReaders = 256;

    // The most recent one is last. It guards itself and its elements.
    private readonly List<Reader> _readers = [];

    /// <summary>Notes that a piece which a reader waited for is online, and starts or extends the readahead.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="piece">The index of the piece.</param>
    /// <param name="freeBlocks">The volume's free space. All readers together get half of it at most.</param>
    /// <param name="cancellationToken">Cancels the readahead.</param>
    public void Advance(ulong ino, ulong piece, ulong freeBlocks, CancellationToken cancellationToken)
    {
        lock (_readers)
        {
            var reader = _readers.Find(one => one.Ino == ino && one.Piece <= piece + 1 && piece <= one.End)
                ?? new Reader { Ino = ino, Piece = piece };
            _ = _readers.Remove(reader);
            if (_readers.Count >= MaxReaders && _readers.Find(one => one.Work is null) is { } oldest)
                _ = _readers.Remove(oldest);
            _readers.Add(reader);
            if (piece > reader.Piece)
                (reader.Piece, reader.Distance) = (piece, Math.Min(2 * reader.Distance, MaxPieces));
            if (reader.Piece < reader.ResumesAt)
                return;
            ulong fitting = freeBlocks / BlocksOfPiece / (2 * (ulong)maxRunning);
            reader.End = reader.Piece + 1 + Math.Min(reader.Distance, fitting);
            reader.IsExtended = true;
            if (reader.Work is null && fitting > 0 && _readers.Count(one => one.Work is not null) < maxRunning)
            {
                reader.Next = 0;
                reader.Work = Task.Run(() => RunAsync(reader, cancellationToken), CancellationToken.None);
            }
        }
    }

    /// <summary>Waits for the readahead that is in progress.</summary>
    public Task WaitAsync()
    {
        lock (_readers)
            return Task.WhenAll(_readers.Select(reader => reader.Work).OfType<Task>());
    }

    private async Task RunAsync(Reader reader, CancellationToken cancellationToken)
    {
        while (Continues(reader))
        {
            try
            {
                await recall.PrefetchAsync(
                    reader.Ino, ListPieces(reader), _ => staged(reader.Ino), cancellationToken);
            }
            catch (Exception exception) when (exception is StoreException or DamagedCopyException
                or VolumeCallException or OperationCanceledException)
            {
                // The reader's own recall reports it. Until then, the same pieces would only fail again.
                lock (_readers)
                    (reader.ResumesAt, reader.IsExtended) = (reader.Next, false);
            }
        }
    }

    private bool Continues(Reader reader)
    {
        lock (_readers)
        {
            if (!reader.IsExtended)
                reader.Work = null;
            reader.IsExtended = false;
            return reader.Work is not null;
        }
    }

    private IEnumerable<ulong> ListPieces(Reader reader)
    {
        while (true)
        {
            ulong piece;
            lock (_readers)
            {
                piece = Math.Max(reader.Next, reader.Piece + 1);
                if (piece >= reader.End)
                    break;
                reader.Next = piece + 1;
            }

            yield return piece;
        }
    }

    // Positions are indexes of pieces.
    private sealed class Reader
    {
        public ulong Ino { get; init; }

        public ulong Piece { get; set; }

        public ulong Distance { get; set; } = MinPieces;

        public ulong Next { get; set; }

        public ulong End { get; set; }

        public ulong ResumesAt { get; set; }

        public bool IsExtended { get; set; }

        public Task? Work { get; set; }
    }
}
