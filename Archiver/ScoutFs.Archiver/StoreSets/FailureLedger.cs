using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Makes the failures of all commands durable for <c>status</c>, until their cause is gone. Thread-safe.
/// </summary>
/// <remarks>It learns of them from the <see cref="RequestOutcomes"/>, so a command need not report any, and a wrong
/// argument is none. They are notes on the volume, because the store may take no writes. An outage of a whole store
/// is not recorded: <c>status</c> sees that itself.</remarks>
internal sealed class FailureLedger(StoreSet set)
{
    private const string Prefix = "failed.", Run = "run", Verify = "verify", Clean = "clean";
    private const int MaxFiles = 1000, MaxCauseChars = 1000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ulong, (ulong Version, string Cause)> _files = new();

    /// <summary>The command has done its work, so it counts as a success whatever fails afterward.</summary>
    public bool IsWorkDone { get; set; }

    /// <summary>Notes that a file was not archived. Its failure lasts until it has a copy or is deleted.</summary>
    public void NoteFile(InodeState file, string cause)
    {
        if (_files.Count < MaxFiles)
            _files[file.Ino] = (file.DataVersion, cause);
    }

    /// <summary>Runs a command that returns an exit code, records its failures, and clears resolved ones.</summary>
    public async Task<int> TrackAsync(IArchiveVolume volume, string command, Func<Task<int>> run)
    {
        int exitCode;
        try
        {
            exitCode = await run();
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            await SettleAsync(volume, command, !IsWorkDone, exception);
            throw;
        }

        await SettleAsync(volume, command, exitCode != 0 && !IsWorkDone, null);
        return exitCode;
    }

    /// <summary>Records the failures of a command that has ended, and clears resolved ones.</summary>
    public async Task SettleAsync(IArchiveVolume volume, string command, bool hasFailed, Exception? thrown)
    {
        // The command's own result matters more, and not every user may write notes.
        using var timeout = new CancellationTokenSource(Timeout, set.Time);
        _ = await Attempt.CatchAsync(
            () => UpdateAsync(timeout.Token).WaitAsync(timeout.Token),
            exception => IsExpected(exception) || exception is OperationCanceledException);

        async Task UpdateAsync(CancellationToken end) => await SaveAsync(
            volume,
            command,
            hasFailed ? await CollectAsync(command, thrown, isService: false, end) : [],
            (_, old) => !hasFailed && Supersedes(command, old),
            end);
    }

    /// <summary>Reviews the failures of a named service at intervals. It retries, so only recurring ones count.
    /// </summary>
    public async Task ReviewAsync(IArchiveVolume volume, string name, CancellationToken end)
    {
        string owner = $"{Run} {name}";
        var failures = await CollectAsync(Run, null, isService: true, end);
        _ = await Attempt.CatchAsync(
            () => SaveAsync(
                volume, owner, failures, (note, old) => old.Files is null && note == NoteOf(owner, old), end),
            exception => exception is VolumeCallException { Fault: VolumeFault.Refused });
    }

    /// <summary>A message for each recorded failure whose cause may remain. It changes nothing.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(IArchiveVolume volume, CancellationToken end)
    {
        var messages = new List<string>();
        foreach (var stored in (await ReadAsync(volume, end)).Values)
        {
            if (await FindRestAsync(volume, stored, end) is not { } failure)
                continue;
            string files = failure.Files is null ? ""
                : $" for {failure.Files.Count} files, such as {await volume.NameAsync(failure.Files.Keys.Min(), end)}";
            messages.Add(
                $"\"{failure.Command}\" failed at {ClockLog.TextOf(failure.Time)}{files}: {failure.Cause} Correct "
                + $"the cause, and repeat \"scoutfs-archiver {failure.Command}\".");
        }

        return messages;
    }

    private static bool IsExpected(Exception exception) => exception is StoreException or VolumeCallException
        or DamagedCopyException or IOException or UnauthorizedAccessException;

    // A success with some files says nothing about others. But "run --once" and "verify" use all stores, and so
    // stand in for commands that the administrator may have no reason to repeat.
    private static bool Supersedes(string command, FailureRecord old) => old switch
    {
        { Files: not null } => command == Run,
        { Request: { } request } when request.IsQuery() => false,
        { Request.Verb: StoreRequest.Drive } => command == old.Command || command is Run or "tape flush",
        { Command: Clean or Verify or Run } => command == old.Command,
        { Command: "archive" } => command == old.Command || command == Run,
        _ => command == old.Command || command is Run or Verify,
    };

    // The number of notes is bounded: a later failure of the same kind replaces an earlier one.
    private static string NoteOf(string owner, FailureRecord failure) => Prefix + Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(
            $"{owner}/{failure.Store}/{failure.Request?.Verb}/{failure.Files is null}")).AsSpan(0, 8));

    private static async Task<SortedDictionary<string, FailureRecord>> ReadAsync(
        IArchiveVolume volume, CancellationToken end)
    {
        var failures = new SortedDictionary<string, FailureRecord>(StringComparer.Ordinal);
        foreach (string note in await volume.ListNotesAsync(end))
        {
            string? text = note.StartsWith(Prefix, StringComparison.Ordinal)
                ? await volume.ReadNoteAsync(note, end)
                : null;
            if (StoreCalls.TryParse(text, PassJson.Default.FailureRecord) is { } failure)
                failures[note] = failure;
        }

        return failures;
    }

    private static async Task<bool> WorksAsync(ArchiveStore store, StoreRequest query, CancellationToken end)
    {
        // The key comes from an xattr, and must not name other paths.
        return query.Key.Contains("..", StringComparison.Ordinal) || Path.IsPathRooted(query.Key)
            || await Attempt.OnStoreAsync(RepeatAsync) is not { } failure || !RequestOutcomes.IsFailure(failure);

        async Task RepeatAsync()
        {
            if (query.Verb == StoreRequest.List)
            {
                _ = await store.ListAsync(query.Key, end).AnyAsync(end);
            }
            else if (await store.FindLengthAsync(query.Key, end) is > 0 and long bytes
                && query.Verb == StoreRequest.Read)
            {
                await using var stream = await store.OpenAsync(query.Key, Math.Min(query.Bytes, bytes - 1), 1, end);
                await stream.CopyToAsync(Stream.Null, end);
            }
        }
    }

    private async Task<List<FailureRecord>> CollectAsync(
        string command, Exception? thrown, bool isService, CancellationToken end)
    {
        var failures = new List<FailureRecord>();
        var files = _files.Where(_files.TryRemove).OrderBy(file => file.Key).ToList();
        if (files is [var first, ..])
        {
            failures.Add(
                Make(first.Value.Cause) with { Files = files.ToDictionary(one => one.Key, one => one.Value.Version) });
        }

        if (thrown is not (null or StoreException or VolumeCallException { Fault: not VolumeFault.Refused }))
            failures.Add(Make(thrown.Message));
        foreach (var store in set.All)
        {
            // Most work does without the permission to delete.
            var requests = store.Outcomes.List(isRecurring: isService).FindAll(one =>
                (one.Request.Verb != StoreRequest.Delete || !one.Cause.IsDenied || one.Cause == thrown)
                && !(files.Count > 0 && store.IsFirst && one.Request.Verb == StoreRequest.Write));
            bool isAway = requests.Count > 0 && await store.CheckAsync(end) is not null;
            foreach (var (request, cause) in requests)
            {
                if (isAway || (request.IsQuery() && await WorksAsync(store, request, end)))
                    store.Outcomes.Forget(request);
                else
                    failures.Add(Make(cause.Message) with { Store = store.Label.Name, Request = request });
            }
        }

        // A replication that succeeds has made all its changes, whichever of them it needed by then.
        var behind = failures.Where(one => one.Request?.Verb == StoreRequest.Replicate).Select(one => one.Store);
        return failures.FindAll(one =>
            one.Request?.Verb is not (StoreRequest.Write or StoreRequest.Flush) || !behind.Contains(one.Store));

        FailureRecord Make(string cause) =>
            new(command, set.Time.GetUtcNow().ToUnixTimeSeconds(), cause[..Math.Min(cause.Length, MaxCauseChars)]);
    }

    private async Task SaveAsync(
        IArchiveVolume volume,
        string owner,
        List<FailureRecord> failures,
        Func<string, FailureRecord, bool> isSuperseded,
        CancellationToken end)
    {
        var stored = await ReadAsync(volume, end);
        foreach (var failure in failures.DistinctBy(failure => NoteOf(owner, failure)))
        {
            string note = NoteOf(owner, failure);
            if (stored.Remove(note, out var old) && old == failure with { Time = old.Time })
                continue;
            var files = failure.Files?.UnionBy(old?.Files ?? [], file => file.Key).Take(MaxFiles).ToDictionary();
            await volume.WriteNoteAsync(
                note, JsonSerializer.Serialize(failure with { Files = files }, PassJson.Default.FailureRecord), end);
        }

        foreach (var (note, old) in stored)
        {
            if (isSuperseded(note, old)
                || (old.Request is { } asked && StoreOf(old)?.Outcomes.HasSucceeded(asked) == true)
                || await FindRestAsync(volume, old, end) is null)
                await volume.ChangeNotesAsync(null, [note], end);
        }

        foreach (var store in set.All)
            store.Outcomes.ForgetSuccesses();
    }

    private ArchiveStore? StoreOf(FailureRecord failure) =>
        set.All.FirstOrDefault(store => store.Label.Name == failure.Store);

    // What is left of a failure, as far as reading can tell; null: nothing.
    private async Task<FailureRecord?> FindRestAsync(
        IArchiveVolume volume, FailureRecord failure, CancellationToken end)
    {
        if (failure.Request is { } request)
        {
            return StoreOf(failure) is not { } store || (request.Verb == StoreRequest.Replicate && store.IsFirst)
                || (request.IsQuery() && await WorksAsync(store, request, end)) ? null : failure;
        }

        if (failure.Files is not { } versions)
            return failure;
        var left = (await volume.PeekEachAsync(versions.Keys, null, end))
            .Where(file => file.Inode is { IsFile: true, Size: > 0 }
                && !(file.Tag is { IsBorrowed: false, Copy: { } copy } && copy.Version >= versions[file.Inode.Ino]))
            .ToDictionary(file => file.Inode.Ino, file => versions[file.Inode.Ino]);
        return left.Count == 0 ? null : failure with { Files = left };
    }
}
