using System;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Changes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Windows;

/// <summary>Keeps a drive's ID map up to date with the volume's settings and the domain's directory. If either cannot
/// be read, the drive keeps its map. Thread-safe.</summary>
/// <remarks>A command tells the nodes about its change. They also poll, in case it crashes.</remarks>
/// <param name="fs">The volume.</param>
/// <param name="ids">The drive's map.</param>
/// <param name="readDirectory">Reads the directory, or throws a <see cref="WinFspException"/>.</param>
/// <param name="lastKnown">Stores the result.</param>
/// <param name="time">Clock.</param>
/// <param name="log">Logger.</param>
internal sealed class IdMapUpkeep(
    FileSystem fs,
    CurrentIdMap ids,
    Func<CancellationToken, Task<DirectoryIds>> readDirectory,
    LastKnownIds lastKnown,
    TimeProvider time,
    ILogger log)
{
    private static readonly TimeSpan DirectoryInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    // Separate, so that a change of the table does not wait for an unresponsive domain controller.
    private readonly AsyncMutex _applying = new();
    private readonly AsyncMutex _reading = new();

    private (StoredSettings Stored, IdSettings Settings)? _parsed;
    private (IdSettings Settings, DirectoryIds Directory)? _applied;
    private long? _unrecordedAt;

    // Null while the volume does not use the directory.
    private volatile DirectoryRead? _read;
    private volatile bool _isReadWanted;
    private volatile string? _fault;
    private volatile string? _otherDomain;

    /// <summary>Why the map may be out of date, for the status; null if it is not.</summary>
    public string? Notice =>
        (_fault ?? _read?.Fault) is { } fault ? $"This node uses the last known UIDs and GIDs. {fault}" : null;

    /// <summary>For the status, that this node gives two domains the same IDs; null if it does not.</summary>
    public string? DomainNotice => _otherDomain is { } other
        ? $"This node is in the domain {ids.DomainSid}, but gives its accounts the UIDs and GIDs of {other}, "
            + "so unrelated accounts with the same RID own each other's files. Give each domain its own IDs with "
            + "\"scoutfs id-map --ids\" (docs/how-to/map-windows-users.md). If no file has such an ID of the other "
            + $"domain, run \"scoutfs id-map --forget {other} MOUNTPOINT\" instead."
        : string.Join(", ", ids.Directory.Overlapping) is { Length: > 0 } trusted
            ? $"The trusted domains {trusted} share their UIDs and GIDs, so unrelated accounts with the same RID own "
                + "each other's files. Give each its own trustPosixOffset in Active Directory."
            : null;

    /// <summary>Applies the stored settings. The next poll reads the directory again.</summary>
    /// <exception cref="NodeException">They are invalid, or need a directory that this node has never read.</exception>
    public async Task ReloadAsync(CancellationToken cancellationToken)
    {
        _isReadWanted = true;
        try
        {
            await ApplyAsync(cancellationToken);
        }
        catch (NodeException exception) when (_applied is not null)
        {
            log.IdsNotRefreshed(_fault = exception.Message);
            throw;
        }
    }

    /// <summary>Polls until the volume is unmounted.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (await time.DelayAsync(NodeUpkeep.Interval, stop))
            await PollAsync(stop);
    }

    private async Task PollAsync(CancellationToken stop)
    {
        try
        {
            if (_read is { } last && (_isReadWanted
                || time.GetElapsedTime(last.Timestamp) >= (last.Fault is null ? DirectoryInterval : RetryInterval)))
            {
                await ReadDirectoryAsync(stop);
            }

            await ApplyAsync(stop);
            await RecordDomainAsync(stop);
        }
        catch (Exception exception)
        {
            // No fault of a setting or of the directory may isolate the mount.
            if (_fault != exception.Message && !stop.IsCancellationRequested)
                log.IdsNotRefreshed(_fault = exception.Message);
        }
    }

    // Not part of the mount, which must succeed on a full volume. A failed attempt has taken the root's write
    // lock from all nodes, so it is repeated only rarely.
    private async Task RecordDomainAsync(CancellationToken cancellationToken)
    {
        if (ids.DomainSid is not { } domain || (_unrecordedAt is { } at && time.GetElapsedTime(at) < DirectoryInterval))
            return;
        var error = await fs.Settings.ChangeAsync(
            stored => IdSettings.Read(stored).MustRecord(domain)
                ? [new(SettingNames.IdDomain, Encoding.ASCII.GetBytes(domain))]
                : [],
            cancellationToken);
        _unrecordedAt = error == FsError.None ? null : time.GetTimestamp();
    }

    private async Task ApplyAsync(CancellationToken cancellationToken)
    {
        while (!await TryApplyAsync(cancellationToken))
            await ReadDirectoryAsync(cancellationToken);
        _fault = null;
    }

    // Returns false if the directory must be read first.
    private async Task<bool> TryApplyAsync(CancellationToken cancellationToken)
    {
        await EnterAsync(_applying, cancellationToken);
        try
        {
            StoredSettings stored = null!;
            await SettingChanges.ApplyAsync(
                fs,
                now =>
                {
                    stored = now;
                    return [];
                },
                cancellationToken);
            if (_parsed?.Stored.IsSameAs(stored) != true)
                _parsed = (stored, IdSettings.Read(stored));
            var (old, settings) = (_applied?.Settings, _parsed!.Value.Settings);
            if (!settings.Source.UsesDirectory)
                _read = null;
            var directory = settings.Source.UsesDirectory ? _read?.Ids : DirectoryIds.None;
            if (directory is null && old is null)
                return false;

            // Until the directory has been read, the new table applies with the previous source.
            bool isComplete = directory is not null;
            if (!isComplete)
                settings = settings with { Source = old!.Source };
            directory ??= _applied!.Value.Directory;
            bool isChanged = old?.Source.Text != settings.Source.Text || !old.Table.SequenceEqual(settings.Table);
            if (isChanged || _applied?.Directory != directory)
                ids.Set(settings, directory);
            if (isChanged && old is not null)
                log.IdMapApplied(settings.Table.Length, settings.Source.Text);
            _applied = (settings, directory);
            _otherDomain = ids.DomainSid is { } domain && settings.ConflictsWith(domain) ? settings.Domain : null;
            return isComplete;
        }
        catch (VolumeException exception)
        {
            throw new NodeException(exception.Message);
        }
        finally
        {
            _applying.Leave();
        }
    }

    private async Task ReadDirectoryAsync(CancellationToken cancellationToken)
    {
        await EnterAsync(_reading, cancellationToken);
        try
        {
            _isReadWanted = false;
            var directory = await readDirectory(cancellationToken);
            lastKnown.Save(directory);
            _read = new(directory, time.GetTimestamp(), null);
        }
        catch (WinFspException exception)
        {
            // Computed IDs instead would give new files the wrong owners.
            var directory = _read?.Ids ?? lastKnown.Load() ?? throw new NodeException(
                $"{exception.Message} Until then this host cannot mount the volume, because it has never read them.");
            if (_read?.Fault != exception.Message)
                log.IdsNotRefreshed(exception.Message);
            _read = new(directory, time.GetTimestamp(), exception.Message);
        }
        finally
        {
            _reading.Leave();
        }
    }

    private static async Task EnterAsync(AsyncMutex mutex, CancellationToken cancellationToken)
    {
        if (await mutex.EnterAsync(cancellationToken) != FsError.None)
            throw new OperationCanceledException(cancellationToken);
    }

    /// <summary>The latest attempt to read the directory. If it has a fault, the IDs are the last known ones.</summary>
    private sealed record DirectoryRead(DirectoryIds Ids, long Timestamp, string? Fault);
}
