using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>A step that runs while no program writes to a file; once, wherever its time comes first.</summary>
/// <param name="step">What to do.</param>
internal sealed class WriteExclusion(Func<ValueTask> step)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _hasBegun;

    /// <summary>What gets other contents; null: nothing.</summary>
    /// <remarks>While somebody reads what the kernel has not got, it takes nothing from others.</remarks>
    public (long Offset, long Length)? Range
    {
        get;
        init
        {
            field = value;
            IsOfWriters = false;
        }
    }

    /// <summary>What else to do with the file, soon after the step.</summary>
    public Action<int>? After { get; init; }

    /// <summary>Of those who wait for the archive only writers can be in the way.</summary>
    public bool IsOfWriters { get; set; } = true;

    /// <summary>Has the kernel write out what was changed through mappings, before the step; null: nothing
    /// was.</summary>
    public Func<Task>? WriteOut { get; set; }

    /// <summary>Ends as the step does.</summary>
    public Task Ended => _ended.Task;

    /// <summary>The step has begun.</summary>
    public bool HasBegun => Volatile.Read(ref _hasBegun) != 0;

    /// <summary>Takes the step over, to run it.</summary>
    public bool TryBegin() => Interlocked.Exchange(ref _hasBegun, 1) == 0;

    /// <summary>Runs the step while the kernel lets nobody write.</summary>
    public async Task RunHeldAsync()
    {
        if (WriteOut is not null)
            await WriteOut();
        await RunAsync();
    }

    /// <summary>Runs the step. Whoever answers the kernel is not concerned by what it throws.</summary>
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
