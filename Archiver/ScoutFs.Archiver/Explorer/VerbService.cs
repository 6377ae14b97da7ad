using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Answers the requests of users, who are not trusted. Thread-safe.</summary>
/// <param name="open">Opens the target of a request.</param>
/// <param name="warn">Writes to the archiver's log.</param>
/// <param name="time">Clock.</param>
internal sealed class VerbService(
    Func<CancellationToken, Task<IVerbTarget>> open, Action<string> warn, TimeProvider time) : IDisposable
{
    /// <summary>Further requests wait, so that users cannot crowd out the mover.</summary>
    public const int MaxRunning = 4;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReplyInterval = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _running = new(MaxRunning);

    /// <summary>Reads a request, and replies regularly until it is finished. A disconnect cancels it.</summary>
    public async Task AnswerAsync(Stream client, CancellationToken stop)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var work = Task.FromResult<string?>(null);
        try
        {
            var request = await ReadAsync(client, stop);
            var progress = new Progress(new MoverReport(time, warn));

            // The work never waits for the client, which may have stopped reading.
            work = Task.Run(() => TryRunAsync(request, progress, abandoned.Token), CancellationToken.None);
            for (bool isLast = false; !isLast;)
            {
                isLast = await Task.WhenAny(work, Task.Delay(ReplyInterval, time, stop)) == work;
                await ServicePipe.WriteAsync(client, progress.Take(isLast, isLast ? await work : null), stop);
            }
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            await abandoned.CancelAsync();
            _ = await work;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _running.Dispose();

    private async Task<VerbRequest?> ReadAsync(Stream client, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        var request = await ServicePipe.ReadAsync<VerbRequest>(client, either.Token);
        bool isValid = request is { Tickets.Count: > 0 and <= VerbRequest.MaxTickets }
            && Enum.IsDefined(request.Verb)
            && request.Tickets.All(ticket => ticket is { Length: FileTicket.Bytes })
            && (!request.ListsVersions || request.Tickets.Count == 1);
        return isValid ? request : null;
    }

    // Returns the error for the user.
    private async Task<string?> TryRunAsync(
        VerbRequest? request, Progress progress, CancellationToken cancellationToken)
    {
        if (request is null)
            return "The archiver does not understand the request. Both programs must have the same version.";
        try
        {
            await RunAsync(request, progress, cancellationToken);
            return null;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return "The archiver was stopped. Try again later.";
        }
        catch (Exception exception) when (exception is StoreException or VolumeCallException or DamagedCopyException
            or NodeException or IOException)
        {
            return exception.Message;
        }
        catch (Exception exception)
        {
            // No request may end the process, which serves the recalls of all users.
            warn($"A request from Explorer failed: {exception}");
            return "The archiver failed. Its log has the reason; tell your administrator.";
        }
    }

    private async Task RunAsync(VerbRequest request, Progress progress, CancellationToken cancellationToken)
    {
        await using var target = await open(cancellationToken);
        var allowed = new List<NamedFile>();
        foreach (var (ticket, isGenuine) in request.Tickets.Zip(target.Check([.. request.Tickets])))
        {
            var file = new NamedFile("", FileTicket.InoOf(ticket), IsOperand: true);
            if (!isGenuine)
                progress.Add(file, 0, FileResult.Failed("It is on another drive, or the request took too long."));
            else if (!FileTicket.Allows(ticket, request.Verb))
                progress.Add(file, 0, FileResult.Failed("Access is denied."));
            else
                allowed.Add(file);
        }

        if (allowed.Count == 0)
            return;
        progress.IsQueued = true;
        using var held = await _running.HoldAsync(cancellationToken);
        progress.IsQueued = false;
        string command = request.ListsVersions ? "versions" : $"{request.Verb}".ToLowerInvariant();
        _ = await (command == "status" ? WalkAsync() : target.Failures.TrackAsync(target.Volume, command, WalkAsync));

        async Task<int> WalkAsync()
        {
            var operation = await target.MakeOperationAsync(request, progress.Report, cancellationToken);
            await new TreeWalk(target.Volume, operation, progress.Add).RunAsync(allowed, cancellationToken);
            return progress.HasFailed ? ExitCodes.Failed : ExitCodes.Success;
        }
    }

    private sealed class Progress(MoverReport report)
    {
        private readonly ConcurrentQueue<VerbReply.Entry> _finished = new();

        public MoverReport Report => report;

        public bool IsQueued { get; set; }

        public bool HasFailed { get; private set; }

        public void Add(NamedFile file, ulong size, FileResult result)
        {
            if (result.Outcome == FileOutcome.Failed)
                HasFailed = true;
            _finished.Enqueue(new(file.Ino, size, result));
        }

        public VerbReply Take(bool isLast, string? error)
        {
            var files = new List<VerbReply.Entry>();
            while (_finished.TryDequeue(out var file))
                files.Add(file);
            string? phase = IsQueued ? "waiting for other requests"
                : report.BytesRecalled.Value > 0 ? $"{ByteText.Of(report.BytesRecalled.Value)} transferred"
                : null;
            return new VerbReply(files, phase, isLast, error);
        }
    }
}
