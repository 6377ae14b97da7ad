using Fsp;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Measures one request, from its callback until its result is ready.</summary>
/// <param name="statistics">Receives the measurement.</param>
/// <param name="operation">The kind of request.</param>
/// <param name="file">The open file that it applies to. If null, stop the timer on the dispatcher thread.</param>
internal readonly struct WinFspRequestTimer(RequestStatistics statistics, FileOperation operation, OpenFile? file)
{
    private readonly LatencyTimer _timer = statistics[operation].Start();

    /// <summary>Records the request.</summary>
    /// <param name="bytes">Bytes of file data read or written.</param>
    public void Stop(long bytes = 0)
    {
        long durationNs = _timer.Stop();
        if (statistics.IsWatched)
            statistics.Report(new CompletedRequest(FindCaller(), operation, bytes, durationNs));
    }

    // WinFsp names the caller only while it opens a file, so later requests count for the process that opened it.
    private int FindCaller() => file?.ProcessId
        ?? (operation is FileOperation.Lookup or FileOperation.Open or FileOperation.Create
            ? FileSystemBase.GetOperationProcessId()
            : 0);
}
