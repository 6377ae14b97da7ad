using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>A step that runs exactly once, while no application writes the file, on whichever path gets there
/// first.</summary>
/// <param name="step">The step.</param>
internal sealed class WriteExclusion(Func<ValueTask> step)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _hasBegun;

    /// <summary>The range whose data the step replaces, or null.</summary>
    /// <remarks>The kernel cannot drop such a range while a READ of uncached pages is pending, so readers can block it
    /// too.</remarks>
    public (long Offset, long Length)? Range
    {
        get;
        init
        {
            field = value;
            OnlyWritersBlock = false;
        }
    }

    /// <summary>An action on the descriptor, run soon after the step.</summary>
    public Action<int>? After { get; init; }

    /// <summary>True if, of the processes that wait for a recall, only writers can block the step.</summary>
    public bool OnlyWritersBlock { get; set; } = true;

    /// <summary>Writes back dirty mmap pages before the step; null if there are none.</summary>
    public Func<Task>? WriteOut { get; set; }

    /// <summary>Completes with the outcome of the step.</summary>
    public Task Ended => _ended.Task;

    /// <summary>The step has begun.</summary>
    public bool HasBegun => Volatile.Read(ref _hasBegun) != 0;

    /// <summary>Claims the right to run the step.</summary>
    public bool TryBegin() => Interlocked.Exchange(ref _hasBegun, 1) == 0;

    /// <summary>Runs the writeback and the step while the kernel holds the inode lock.</summary>
    public async Task RunHeldAsync()
    {
        if (WriteOut is not null)
            await WriteOut();
        await RunAsync();
    }

    /// <summary>Runs the step. Its exception goes to <c>Ended</c>, not to the code that replies to the
    /// kernel.</summary>
    public async Task RunAsync()
    {
        try
        {
            await step();
            _ended.SetResult();
        }
        catch (Exception failure)
        {
            _ended.SetException(failure);
        }
    }
}
