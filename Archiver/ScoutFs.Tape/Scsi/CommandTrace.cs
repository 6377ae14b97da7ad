using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Tape.Scsi;

/// <summary>Records the commands to some devices while it is on, without the data of blocks. Thread-safe.</summary>
public sealed class CommandTrace(TimeProvider time)
{
    private const int MaxLines = 20_000;
    private const int MaxDataBytes = 1024;

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private List<Line>? _lines;
    private long _start;

    /// <summary>Commands are being recorded.</summary>
    public bool IsOn => Volatile.Read(ref _lines) is not null;

    /// <summary>Begins a trace. Returns false if one is running.</summary>
    public bool TryBegin()
    {
        lock (_lock)
        {
            if (_lines is not null)
                return false;
            (_lines, _start) = ([], time.GetTimestamp());
            return true;
        }
    }

    /// <summary>Ends it, and returns a line for each run of equal commands.</summary>
    public string End()
    {
        lock (_lock)
        {
            var lines = _lines ?? [];
            _lines = null;
            return string.Concat(lines.Select(line => string.Create(
                CultureInfo.InvariantCulture,
                $"{line.Start.TotalSeconds:0.000} {line.Duration.TotalSeconds:0.000} {line.Count}x {line.Text}\n")));
        }
    }

    /// <summary>Sends a command, and records it.</summary>
    internal async ValueTask<ScsiResult> ExecuteAsync(
        IScsiDevice device, ReadOnlyMemory<byte> cdb, ReadOnlyMemory<byte> dataOut, Memory<byte> dataIn, TimeSpan limit)
    {
        const byte Read = 0x08, Write = 0x0a;
        bool isBlock = cdb.Span[0] is Read or Write;
        string text = $"{device.Name}{Field("cdb", cdb.Span)}{Field("out", isBlock ? [] : dataOut.Span)}";
        long start = time.GetTimestamp();
        try
        {
            var result = await device.ExecuteAsync(cdb, dataOut, dataIn, limit);
            int received = isBlock ? 0 : Math.Clamp(result.TransferredBytes, 0, dataIn.Length);
            text += $" status={result.Status:x2} bytes={result.TransferredBytes}{Field("sense", result.Sense.Span)}"
                + Field("in", dataIn.Span[..received]);
            return result;
        }
        catch (TapeException exception)
        {
            text += $" failed: {exception.Message}";
            throw;
        }
        finally
        {
            Add(text, start);
        }
    }

    private static string Field(string name, ReadOnlySpan<byte> bytes) =>
        bytes.IsEmpty ? "" : $" {name}={Convert.ToHexStringLower(bytes[..Math.Min(bytes.Length, MaxDataBytes)])}";

    private void Add(string text, long start)
    {
        lock (_lock)
        {
            var duration = time.GetElapsedTime(start);
            if (_lines is [.., var last] && last.Text == text)
                _lines[^1] = last with { Duration = last.Duration + duration, Count = last.Count + 1 };
            else if (_lines?.Count < MaxLines)
                _lines.Add(new(time.GetElapsedTime(_start, start), duration, 1, text));
        }
    }

    private sealed record Line(TimeSpan Start, TimeSpan Duration, int Count, string Text);
}
