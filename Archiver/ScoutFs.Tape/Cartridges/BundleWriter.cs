using System;
using System.Buffers;
using System.IO;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Format;

namespace ScoutFs.Tape.Cartridges;

/// <summary>Streams a bundle to a tape. It reads the objects ahead, so that the drive need not stop.</summary>
public sealed class BundleWriter
{
    private const int MaxChunkBytes = 32 * TapeDrive.BlockBytes;
    private const int QueuedChunks = 6;

    private static readonly byte[] Zeros = new byte[2 * PaxHeader.RecordBytes];

    // The shared pool would keep a chunk for each thread.
    private static readonly ArrayPool<byte> Buffers = ArrayPool<byte>.Create(MaxChunkBytes, QueuedChunks + 2);

    private readonly Channel<ArraySegment<byte>> _chunks = Channel.CreateBounded<ArraySegment<byte>>(QueuedChunks);
    private byte[] _chunk = Buffers.Rent(TapeDrive.BlockBytes);
    private int _filled;

    private BundleWriter()
    {
    }

    /// <summary>Appends a bundle and a file mark. Only reading it back shows which members it has: it ends early at the
    /// drive's early warning, and at an object that is too short.</summary>
    /// <param name="tape">A tape whose end is proven.</param>
    /// <param name="bundle">The bundle.</param>
    /// <param name="open">Opens an object.</param>
    /// <param name="progress">Receives the length of each block.</param>
    /// <param name="cancellationToken">Cancels the call, which leaves a torn file.</param>
    public static async Task WriteAsync(
        MountedTape tape,
        Bundle bundle,
        Func<BundleEntry, Task<Stream>> open,
        Action<int> progress,
        CancellationToken cancellationToken)
    {
        var writer = new BundleWriter();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reading = Task.Run(() => writer.ProduceAsync(bundle, open, stop.Token), CancellationToken.None);
        try
        {
            await foreach (var chunk in writer._chunks.Reader.ReadAllAsync(cancellationToken))
            {
                for (int at = 0; at < chunk.Count && !tape.IsNearEnd; at += TapeDrive.BlockBytes)
                {
                    await tape.WriteAsync(chunk.Slice(at, TapeDrive.BlockBytes));
                    progress(TapeDrive.BlockBytes);
                }

                Buffers.Return(chunk.Array!);
                if (tape.IsNearEnd)
                    break;
            }

            await tape.WriteAsync(default);
            if (!tape.IsNearEnd)
                await reading;
        }
        finally
        {
            await stop.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ProduceAsync(Bundle bundle, Func<BundleEntry, Task<Stream>> open, CancellationToken end)
    {
        try
        {
            foreach (var (name, text) in bundle.ListTexts())
            {
                using var source = new MemoryStream(text);
                _ = await AddMemberAsync(bundle, name, text.Length, source, end);
            }

            foreach (var (entry, _, _) in bundle.Members)
            {
                await using var source = await open(entry);
                if (!await AddMemberAsync(bundle, entry.Key, entry.Bytes, source, end))
                    break;
            }

            await AddAsync(Zeros, Zeros.Length, end);
            int padding = -_filled & (TapeDrive.BlockBytes - 1);
            _chunk.AsSpan(_filled, padding).Clear();
            await _chunks.Writer.WriteAsync(new ArraySegment<byte>(_chunk, 0, _filled + padding), end);
        }
        finally
        {
            _chunks.Writer.Complete();
        }
    }

    private async Task<bool> AddMemberAsync(
        Bundle bundle, string name, long bytes, Stream source, CancellationToken end)
    {
        await AddAsync(bundle.TarHeaderOf(name, bytes), PaxHeader.Bytes, end);
        bool isWhole = await CopyAsync(source, bytes, end);
        await AddAsync(Zeros, -_filled & (PaxHeader.RecordBytes - 1), end);
        return isWhole;
    }

    private async Task AddAsync(byte[] bytes, int count, CancellationToken end)
    {
        using var source = new MemoryStream(bytes);
        _ = await CopyAsync(source, count, end);
    }

    private async Task<bool> CopyAsync(Stream source, long left, CancellationToken end)
    {
        while (left > 0)
        {
            int room = (_chunk.Length & -TapeDrive.BlockBytes) - _filled;
            if (room == 0)
            {
                await _chunks.Writer.WriteAsync(new ArraySegment<byte>(_chunk, 0, _filled), end);
                (_chunk, _filled) = (Buffers.Rent(MaxChunkBytes), 0);
                continue;
            }

            int count = await source.ReadAsync(_chunk.AsMemory(_filled, (int)Math.Min(room, left)), end);
            if (count == 0)
                return false;
            (_filled, left) = (_filled + count, left - count);
        }

        return true;
    }
}
