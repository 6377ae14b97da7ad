using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests;

/// <summary>Notes reads of one buffer, and holds transfers until so many are under way, or for as long as a test
/// likes.</summary>
internal sealed class RecordingDevice(IBlockDevice device) : PassingDevice(device)
{
    private readonly Lock _mutex = new();
    private TaskCompletionSource _enough = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Lengths of the reads.</summary>
    public List<int> Reads { get; } = [];

    /// <summary>Off: the device as it is.</summary>
    public bool IsRecording { get; set; } = true;

    /// <summary>Transfers that must be under way before any ends.</summary>
    public int Hold { get; set; }

    /// <summary>Transfers that have begun and not ended.</summary>
    public int UnderWay { get; private set; }

    /// <summary>What reads end with.</summary>
    public FsError Error { get; set; }

    /// <summary>Lets everything go on.</summary>
    public void Release()
    {
        lock (_mutex)
        {
            Hold = 0;
            LetGo();
        }
    }

    public override ValueTask<FsError> ReadAsync(
        long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        IsRecording ? RecordAsync(offsetBytes, buffer) : base.ReadAsync(offsetBytes, buffer, cancellationToken);

    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        await BeginAsync();

        // A device takes its time, and uses the memory until the end.
        for (int i = 0; i < 50 && Hold == 0 && IsRecording; i++)
            await Task.Yield();
        var error = await base.WriteAsync(offsetBytes, buffers, cancellationToken);
        End();
        return error;
    }

    private async ValueTask<FsError> RecordAsync(long offsetBytes, Memory<byte> buffer)
    {
        lock (_mutex)
            Reads.Add(buffer.Length);
        await BeginAsync();
        if (Error != FsError.None)
            await Task.Yield();
        var error = Error != FsError.None ? Error : await base.ReadAsync(offsetBytes, buffer, default);
        End();
        return error;
    }

    private Task BeginAsync()
    {
        lock (_mutex)
        {
            if (++UnderWay < Hold)
                return _enough.Task;
            LetGo();
            return Task.CompletedTask;
        }
    }

    private void End()
    {
        lock (_mutex)
            UnderWay--;
    }

    private void LetGo()
    {
        _enough.SetResult();
        _enough = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
