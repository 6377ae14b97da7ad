using System.Collections.Generic;

namespace ScoutFs.Volume.Offline.Read;

/// <summary>A physically contiguous part of a piece.</summary>
/// <param name="BufferOffsetBytes">Offset in the piece, a multiple of 4096.</param>
/// <param name="DeviceOffsetBytes">Offset on the data device, a multiple of 4096.</param>
/// <param name="LengthBytes">A multiple of 4096. May extend past EOF by less than a block.</param>
public readonly record struct FileRun(int BufferOffsetBytes, long DeviceOffsetBytes, int LengthBytes);

/// <summary>A range of a file that starts with stored data, with its device mapping. Reused between calls.</summary>
/// <remarks>Gaps between runs read as zeros. Filled by <see cref="FileContents.LocateAsync"/>.</remarks>
public sealed class FilePiece
{
    private readonly List<FileRun> _runs = [];

    /// <summary>Start in the file, a multiple of 4096.</summary>
    public ulong OffsetBytes { get; private set; }

    /// <summary>
    /// Length of the piece. It ends at the end of the last run or at EOF, whichever comes first. An offline piece
    /// covers the whole offline range. Other pieces do not exceed the requested length.
    /// </summary>
    public ulong LengthBytes { get; private set; }

    /// <summary>Whether the whole piece is offline, so that there is nothing to read.</summary>
    public bool IsOffline { get; private set; }

    /// <summary>Stored parts in ascending order; none when offline.</summary>
    public IReadOnlyList<FileRun> Runs => _runs;

    /// <summary>First byte after the piece.</summary>
    public ulong EndBytes => OffsetBytes + LengthBytes;

    /// <summary>The buffer size that the piece needs: its length rounded up to whole blocks.</summary>
    public int BufferBytes => _runs.Count == 0 ? 0 : _runs[^1].BufferOffsetBytes + _runs[^1].LengthBytes;

    /// <summary>Starts an empty piece.</summary>
    internal void Begin(ulong offsetBytes, ulong lengthBytes, bool isOffline)
    {
        _runs.Clear();
        OffsetBytes = offsetBytes;
        LengthBytes = lengthBytes;
        IsOffline = isOffline;
    }

    /// <summary>Appends a run, merging it with the previous one if they are contiguous.</summary>
    internal void Add(in FileRun run, ulong lengthBytes)
    {
        LengthBytes = lengthBytes;
        if (_runs.Count > 0)
        {
            var last = _runs[^1];
            if (last.BufferOffsetBytes + last.LengthBytes == run.BufferOffsetBytes
                && last.DeviceOffsetBytes + last.LengthBytes == run.DeviceOffsetBytes)
            {
                _runs[^1] = last with { LengthBytes = last.LengthBytes + run.LengthBytes };
                return;
            }
        }

        _runs.Add(run);
    }
}
