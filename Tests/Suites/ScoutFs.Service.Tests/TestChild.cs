using System.Threading.Tasks;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Service.Supervision;

namespace ScoutFs.Service.Tests;

/// <summary>A node program that does as a test says.</summary>
internal sealed class TestChild : INodeChild
{
    private readonly TaskCompletionSource<NodeStartReport?> _report = new(
        TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource<int> _exit = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>It ends when it is asked to.</summary>
    public bool IsObedient { get; init; } = true;

    /// <summary>Its I/O hangs in the kernel, so that it remains after it was killed.</summary>
    public bool IsStuck { get; init; }

    /// <summary>It received the request for a forced unmount.</summary>
    public bool WasForced { get; private set; }

    /// <summary>It was killed.</summary>
    public bool WasKilled { get; private set; }

    /// <inheritdoc/>
    public Task<NodeStartReport?> Report => _report.Task;

    /// <inheritdoc/>
    public Task<int> Exit => _exit.Task;

    /// <summary>A node that has mounted its volume.</summary>
    public static TestChild Mounted(bool isObedient = true)
    {
        var child = new TestChild { IsObedient = isObedient };
        child._report.SetResult(new NodeStartReport { MountPoint = "/mnt/test", ProcessId = 1 });
        return child;
    }

    /// <summary>A node that could not mount.</summary>
    public static TestChild Failed(string error, int code, bool isMissing = false)
    {
        var child = new TestChild();
        child._report.SetResult(new NodeStartReport { Error = error, IsMissing = isMissing });
        child.End(code);
        return child;
    }

    /// <summary>The process ends.</summary>
    public void End(int code)
    {
        _ = _report.TrySetResult(null);
        _ = _exit.TrySetResult(code);
    }

    /// <inheritdoc/>
    public Task<string> GetLastWordsAsync() => Task.FromResult("last words");

    /// <inheritdoc/>
    public void Terminate()
    {
        if (IsObedient)
            End(ExitCodes.Success);
    }

    /// <inheritdoc/>
    public void Force()
    {
        WasForced = true;
        if (!IsStuck)
            End(ExitCodes.Success);
    }

    /// <inheritdoc/>
    public void Kill()
    {
        WasKilled = true;
        if (!IsStuck)
            End(137);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }
}
