using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Contents;

/// <summary>The ranges of containers that are in memory. Thread-safe.</summary>
/// <remarks>All caches of a volume share one, so memory does not grow with the stores and the concurrent checks.
/// </remarks>
internal sealed class ContainerWindows
{
    /// <summary>The length of a window.</summary>
    public const int WindowBytes = ContainerImage.MaxBytes;

    private const int MaxWindows = 8;

    // A window is a list of these, because its length is unknown until it was read.
    private const int ChunkBytes = 256 << 10;

    private static readonly ConditionalWeakTable<IArchiveVolume, ContainerWindows> OfVolumes = [];

    // Guards both collections and the windows. The most recently used window is last.
    private readonly Lock _lock = new();
    private readonly List<Window> _recent = [];
    private readonly Stack<Memory<byte>> _free = new();

    /// <summary>The windows of a volume.</summary>
    public static ContainerWindows Of(IArchiveVolume? volume) =>
        volume is null ? new() : OfVolumes.GetValue(volume, _ => new());

    /// <summary>One range, which is fetched at most once, for all concurrent readers.</summary>
    internal sealed class Window
    {
        private readonly ContainerWindows _all;
        private readonly SharedLoad<int> _length;
        private List<Memory<byte>> _chunks = [];
        private bool _isEvicted;

        /// <summary>Creates a window without reading it.</summary>
        public Window(ContainerWindows all, Func<CancellationToken, Task<Stream>> open) =>
            (_all, _length) = (all, new(end => LoadAsync(open, end)));

        /// <summary>Copies bytes from an offset in the window.</summary>
        /// <returns>False if it does not have them: it is too short, or was evicted.</returns>
        public async Task<bool> TryFillAsync(int at, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            if (!TryUse() || at + buffer.Length > await _length.GetAsync(cancellationToken))
                return false;
            lock (_all._lock)
            {
                while (!_isEvicted && !buffer.IsEmpty)
                {
                    var (number, inside) = Math.DivRem(at, ChunkBytes);
                    int count = Math.Min(buffer.Length, ChunkBytes - inside);
                    _chunks[number].Slice(inside, count).CopyTo(buffer);
                    (at, buffer) = (at + count, buffer[count..]);
                }

                return !_isEvicted;
            }
        }

        private bool TryUse()
        {
            lock (_all._lock)
            {
                if (_isEvicted)
                    return false;
                _ = _all._recent.Remove(this);
                _all._recent.Add(this);
                if (_all._recent.Count > MaxWindows)
                    _all._recent[0].Evict();
                return true;
            }
        }

        private void Evict()
        {
            _ = _all._recent.Remove(this);
            _chunks.ForEach(_all._free.Push);
            (_chunks, _isEvicted) = ([], true);
        }

        // The chunks of a failed load are not reused: an abandoned read may still write to one.
        private async Task<int> LoadAsync(Func<CancellationToken, Task<Stream>> open, CancellationToken cancellation)
        {
            await using var stream = await open(cancellation);
            var chunks = new List<Memory<byte>>();
            int length = 0;
            while (length < WindowBytes && length == chunks.Count * ChunkBytes)
            {
                lock (_all._lock)
                {
                    if (_isEvicted)
                        break;
                    chunks.Add(_all._free.TryPop(out var free) ? free : new byte[ChunkBytes]);
                }

                length += await stream.ReadAtLeastAsync(chunks[^1], ChunkBytes, false, cancellation);
            }

            lock (_all._lock)
            {
                _chunks = chunks;
                if (_isEvicted)
                    Evict();
            }

            return length;
        }
    }
}
