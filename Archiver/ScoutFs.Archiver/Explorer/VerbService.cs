using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Pipes;
using System.Linq;
using System.Security.Principal;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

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

    /// <summary>How the result for a ticket with too few rights begins.</summary>
    public const string Denied = "Access is denied.";

    /// <summary>The result for a Windows account whose files the catalogue cannot tell from those of others.</summary>
    public const string Unmapped = "Your account has no user ID on this volume, so only an administrator can list or "
        + "restore your deleted files.";

    private const string Elsewhere = "It is on another drive or filesystem, or the request took too long.";
    private const string Malformed =
        "The archiver does not understand the request. Both programs must have the same version.";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ListingTimeout = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan ReplyInterval = TimeSpan.FromMilliseconds(250);

    // Queries have their own places, because a recall from tape can take hours.
    private readonly VerbQueue _changes = new(MaxRunning, maxOfUser: 2);
    private readonly VerbQueue _queries = new(MaxRunning, maxOfUser: 2);
    private readonly VerbQueue _detached = new(maxCount: 64, maxOfUser: 16);

    /// <summary>Reads a request, and replies regularly until it is finished. A disconnect cancels it, unless it is
    /// detached.</summary>
    public async Task AnswerAsync(Stream client, CancellationToken stop)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var progress = new VerbProgress(new MoverReport(time, warn));

        // The work never waits for the client, which may have stopped reading.
        var work = Task.Run(() => TryRunAsync(client, progress, abandoned.Token), CancellationToken.None);
        try
        {
            for (VerbReply? reply = null; reply is not { IsLast: true };)
            {
                bool isDone = await Task.WhenAny(work, progress.Due, Task.Delay(ReplyInterval, time, stop)) == work;
                reply = progress.Take(isDone, isDone ? await work : null);
                await ServicePipe.WriteAsync(client, reply, stop);
            }
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            await abandoned.CancelAsync();
        }

        string? error = await work;
        if (progress.IsDetached && (error is not null || progress.FailedCount > 0))
            warn($"A recall that a user requested is incomplete. {error ?? $"{progress.FailedCount} files failed."}");
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _changes.Dispose();
        _queries.Dispose();
        _detached.Dispose();
    }

    // Returns the error for the user.
    private async Task<string?> TryRunAsync(Stream client, VerbProgress progress, CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(client, progress, cancellationToken);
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
            warn($"A user's request failed: {exception}");
            return "The archiver failed. Its log has the reason; tell your administrator.";
        }
    }

    private async Task<VerbRequest> ReadAsync(Stream client, VerbRequest? first, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(first is null ? RequestTimeout : ListingTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var request = await ServicePipe.ReadAsync<VerbRequest>(client, either.Token);
            return request?.IsValid(first) == true ? request : throw new IOException(Malformed);
        }
        catch (OperationCanceledException exception) when (timeout.IsCancellationRequested)
        {
            throw new IOException("The request took too long to arrive. Repeat it.", exception);
        }
    }

    private async Task RunAsync(Stream client, VerbProgress progress, CancellationToken cancellationToken)
    {
        var peer = client as PeerStream;
        var request = await ReadAsync(client, first: null, cancellationToken);
        await using var target = await open(cancellationToken);
        target.BeginJournal(new Actor(UserOf(client), $"scoutfs-archiver {CommandOf(request)}".TrimEnd()));
        if (request.Query is { } query)
        {
            if (Admit(request, target, client, progress) is { } user)
                await QueueAsync(() => target.SearchAsync(request.Verb, query, user, progress, cancellationToken));
            return;
        }

        var allowed = new List<ulong>();
        int count = 0;
        for (var part = request; ; part = await ReadAsync(client, request, cancellationToken))
        {
            if ((count += part.Tickets.Count) > VerbRequest.MaxFiles)
                throw new IOException(Malformed);
            allowed.AddRange(Admit(part, target, peer, progress));
            if (!part.HasMore)
                break;

            // Otherwise a client that does not read could fill the memory with refusals.
            await progress.AcknowledgeAsync(isDetached: false).WaitAsync(cancellationToken);
        }

        if (allowed.Count == 0)
            return;
        progress.Phase = "waiting for other requests";
        await (request.IsDetached
            ? _detached.RunAsync(peer?.Uid, DetachAsync, cancellationToken)
            : QueueAsync(WalkAsync));

        Task DetachAsync()
        {
            allowed.ForEach(ino => progress.Add(new NamedFile("", ino, IsOperand: true), 0, FileResult.Done));
            _ = progress.AcknowledgeAsync(isDetached: true);
            return QueueAsync(WalkAsync);
        }

        // Only the user's process knows which files were named, and so whether an exemption refuses a release.
        async Task WalkAsync()
        {
            var operation = await target.MakeOperationAsync(request, progress.Report, cancellationToken);
            await new TreeWalk(target.Volume, operation, progress.Add).RunAsync(
                allowed.Select(ino => new NamedFile("", ino, request.Verb != Verb.ReleaseUnpinned)), cancellationToken);
        }

        Task QueueAsync(Func<Task> work)
        {
            progress.Phase = "waiting for other requests";
            var queue = request.Verb is Verb.Status or Verb.Versions or Verb.History ? _queries : _changes;
            return queue.RunAsync(
                peer?.Uid,
                () => CommandOf(request) is { } command
                    ? target.Failures.TrackAsync(target.Volume, command, StartAsync)
                    : StartAsync(),
                cancellationToken);

            async Task<int> StartAsync()
            {
                progress.Phase = null;
                await work();
                return progress.FailedCount > 0 ? ExitCodes.Failed : ExitCodes.Success;
            }
        }
    }

    private static string UserOf(Stream client)
    {
        try
        {
            return client is PeerStream peer ? $"{peer.Uid}"
                : OperatingSystem.IsWindows() && client is NamedPipeServerStream pipe
                    ? new SecurityIdentifier(PipeUser.ListSids(pipe)[0], 0).Value
                    : "";
        }
        catch (IOException)
        {
            // The tickets prove the rights of an anonymous client.
            return "";
        }
    }

    // The command under which failures of the store are recorded; null: they are not.
    private static string? CommandOf(VerbRequest request) => request switch
    {
        { ListsVersions: true } or { Verb: Verb.Versions or Verb.History } => "versions",
        { Verb: Verb.Status } or { Query.Restore.IsDry: true } => null,
        { Verb: Verb.ReleaseUnpinned } => "release",
        _ => $"{request.Verb}".ToLowerInvariant(),
    };

    // The rights of each ticket; null if it is not valid on this mount.
    private static uint?[] Prove(VerbRequest part, IVerbTarget target, PeerStream? peer) =>
        peer?.TakeRights(part.Tickets) ?? [.. part.Tickets.Zip(
            target.Check([.. part.Tickets]),
            (ticket, isGenuine) => isGenuine ? FileTicket.RightsOf(ticket) : (uint?)null)];

    // The inodes to which the tickets prove the rights for the verb.
    private static IEnumerable<ulong> Admit(
        VerbRequest part, IVerbTarget target, PeerStream? peer, VerbProgress progress)
    {
        uint needed = FileTicket.RightsFor(part.Verb);
        foreach (var (ino, rights) in part.Tickets.Select(FileTicket.InoOf).Zip(Prove(part, target, peer)))
        {
            if ((rights & needed) == needed)
            {
                yield return ino;
                continue;
            }

            string reason = rights is null ? Elsewhere
                : peer is null || needed == FileTicket.ReadData ? Denied
                : $"{Denied} You must own it, or have permission to write it.";
            progress.Add(new NamedFile("", ino, IsOperand: true), 0, FileResult.Failed(reason));
        }
    }

    // The same for the directories of a query.
    private static UserScope? Admit(VerbRequest request, IVerbTarget target, Stream client, VerbProgress progress)
    {
        var (query, peer, needed) = (request.Query!, client as PeerStream, FileTicket.RightsFor(request.Verb));
        uint?[] rights = Prove(request, target, peer);
        var ids = peer is null ? target.Identify(client) : [];
        uint uid = peer?.Uid ?? ids[0].Uid;
        var groups = peer?.Groups ?? [FileTicket.Nobody, .. ids.Skip(1).Select(one => one.Gid)];
        var ways = request.Tickets
            .Zip(query.Names, (ticket, names) => new UserScope.Way(FileTicket.InoOf(ticket), names))
            .ToList();
        bool isRestore = request.Verb == Verb.Restore;
        string? refusal = rights.Contains(null) ? Elsewhere
            : peer is null && uid == FileTicket.Nobody ? Unmapped
            : rights.Any(one => (one & needed) != needed) ? $"{Denied} You need permission to search its directory."
            : isRestore && (rights[^1] & FileTicket.AddEntries) != FileTicket.AddEntries
                ? $"{Denied} You need permission to write the directory. Choose another path with --to."
            : null;
        if (refusal is null)
            return isRestore ? new UserScope(uid, groups, ways[..^1], ways[^1]) : new UserScope(uid, groups, ways);
        progress.Fail(query.Path, refusal);
        return null;
    }
}
