using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests;

/// <summary>Counts flushes, and lets them wait for as long as a test likes.</summary>
internal sealed class HeldFlushDevice(IBlockDevice device) : PassingDevice(device)
{
    private TaskCompletionSource? _held;
    private int _countFlushes;

    /// <summary>Flushes that have begun.</summary>
    public int CountFlushes => Volatile.Read(ref _countFlushes);

    /// <summary>From now on flushes wait.</summary>
    public void Hold() => _held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Lets all go on.</summary>
    public void Release()
    {
        var held = _held;
        _held = null;
        held?.SetResult();
    }

    public override async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        _ = Interlocked.Increment(ref _countFlushes);
        if (_held is { } held)
            await held.Task;
        return await base.FlushAsync(cancellationToken);
    }
}
