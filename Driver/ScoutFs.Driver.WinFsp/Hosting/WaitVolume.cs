using System;
using System.Collections.Concurrent;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Waiting;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>The hidden volume on which opens wait. It has a rename lock of its own, and nothing is renamed there.
/// </summary>
/// <remarks>The drive answers an open with a link to this volume, which later answers with a link back. Thread-safe.
/// </remarks>
internal sealed class WaitVolume : IAsyncDisposable
{
    // An open may be slow to arrive, and a filter driver may open its path too.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, Task<NtResult<string>>> _waits = new();
    private readonly string _probeReturn = NewPath();
    private readonly OpenOnlyVolume _volume;
    private readonly PendingRequests _unanswered = new(TimeProvider.System);
    private readonly string _drive;

    /// <summary>Creates the volume for the drive with the given root in the NT namespace.</summary>
    public WaitVolume(Func<string, IntPtr> export, string drive)
    {
        _drive = drive;
        _volume = new OpenOnlyVolume(export, Accept);
    }

    /// <summary>An open of this path on the drive tries the round trip.</summary>
    public string ProbePath { get; } = NewPath();

    /// <summary>Whether that open has come back.</summary>
    public bool IsProven { get; private set; }

    /// <summary>Notes the lookup of an open on the drive, and returns whether it was the probe and is parked.</summary>
    public bool TryParkProbe(string path)
    {
        if (path == _probeReturn)
            IsProven = true;
        if (path == ProbePath)
            Park(Task.FromResult<NtResult<string>>(_probeReturn));
        return path == ProbePath;
    }

    /// <summary>Parks this thread's open, whose callback must return Retry, until a task gives its next path.</summary>
    public void Park(Task<NtResult<string>> wait)
    {
        string path = NewPath();
        _waits[path] = wait;
        OpenReparse.Request(null, _volume.DeviceName + path);
        _ = ForgetAsync(path);
    }

    /// <summary>Removes the volume once all waits have ended and are answered.</summary>
    public async ValueTask DisposeAsync()
    {
        IsProven = false;
        _ = await Task.WhenAll(_waits.Values);
        await _unanswered.CloseAsync();
        _volume.Dispose();
    }

    private static string NewPath() => $@"\.scoutfs-wait-{Guid.NewGuid():N}";

    private async Task ForgetAsync(string path)
    {
        _ = await _waits[path];
        await Task.Delay(Linger);
        _ = _waits.TryRemove(path, out _);
    }

    private bool Accept(string path, ulong id)
    {
        if (!_waits.TryGetValue(path, out var wait) || !_unanswered.TryBegin(id))
            return false;
        _ = Task.Run(async () =>
        {
            var (status, next) = await wait;
            _volume.Answer(id, status, _drive + next);
            _unanswered.End(id);
        });
        return true;
    }
}
