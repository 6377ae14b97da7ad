using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Coherence;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Locks;

/// <summary>Keeps this node's programs from changing a file that another node runs, or that a Windows handle protects.
/// </summary>
/// <remarks>
/// <para>Invariant: no call changes or deletes a file while another node denies that. A running program denies
/// writing. A file that this node has created or changed counts as written until it is no longer open for writing
/// here. The claim does not begin with the open, because archive agents open files for writing to stage them.</para>
/// <para>Without Windows nodes, only executable files need a claim. Thread-safe.</para>
/// </remarks>
internal sealed class ShareModeClaims
{
    private const uint ExecuteBits = 0x49;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(10);
    private static readonly ShareClaim NoWindowsNodes = new(ShareKey.WindowsNodes, ShareBits.DeniesReading);

    private readonly FileSystem _fs;
    private readonly IShareModes _shares;
    private readonly TimeProvider _time;
    private readonly RefusalReports _reports;
    private readonly CreationOptions _claimingCreation;

    // Guarded by _mutex: the files that are open for writing, and when the leader was last asked about Windows nodes.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, (int OpenCount, bool IsClaimed)> _writable = [];
    private Task _probe = Task.CompletedTask;
    private long? _probedAt;

    /// <summary>Creates the claims of a cluster mount.</summary>
    public ShareModeClaims(FileSystem fs, IShareModes shares, TimeProvider time)
    {
        (_fs, _shares, _time, _reports) = (fs, shares, time, new RefusalReports(time));
        _claimingCreation = new CreationOptions([], Pos: 0, Made: ClaimNew);
    }

    /// <summary>Called with the inode and the node that uses it when a call is refused.</summary>
    public Action<ulong, ShareHolder> Refused { get; set; } = static (_, _) => { };

    /// <summary>The options that claim a file while it is created; null if it needs no claim. If the file is created,
    /// the caller must call <see cref="OnOpened"/>.</summary>
    public CreationOptions? OptionsOfCreation(uint mode, SharedAccess access) =>
        access.HasFlag(SharedAccess.Writes) && NeedsClaim(mode) ? _claimingCreation : null;

    /// <summary>Claims a program that is opened to be run, until <see cref="OnClosed"/>.</summary>
    /// <returns>None, FileInUse, Cancelled, Isolated.</returns>
    public ValueTask<FsError> ClaimRunAsync(ulong ino, CancellationToken interrupted) =>
        AcquireAsync(Running(ino), interrupted);

    /// <summary>Records an open.</summary>
    public void OnOpened(ulong ino, SharedAccess access)
    {
        if (!access.HasFlag(SharedAccess.Writes))
            return;
        lock (_mutex)
            CollectionsMarshal.GetValueRefOrAddDefault(_writable, ino, out _).OpenCount++;
    }

    /// <summary>Records the end of an open file.</summary>
    public void OnClosed(ulong ino, SharedAccess access)
    {
        if (access.HasFlag(SharedAccess.Runs))
            _shares.Release(Running(ino));
        if (!access.HasFlag(SharedAccess.Writes))
            return;
        lock (_mutex)
        {
            if (--CollectionsMarshal.GetValueRefOrNullRef(_writable, ino).OpenCount == 0
                && _writable.Remove(ino, out var file) && file.IsClaimed)
            {
                _shares.Release(Writing(ino));
            }
        }
    }

    /// <summary>Prepares the change of a file that is open for writing.</summary>
    /// <returns>None, FileInUse, Cancelled, Isolated.</returns>
    public async ValueTask<FsError> ClaimChangeAsync(ulong ino, uint mode, CancellationToken interrupted)
    {
        if (!IsUnclaimed(ino) || !NeedsClaim(mode))
            return FsError.None;
        var error = await AcquireAsync(Writing(ino), interrupted);
        if (error != FsError.None)
            return error;

        // Another thread may have changed the file too.
        lock (_mutex)
        {
            if (IsUnclaimed(ino))
                CollectionsMarshal.GetValueRefOrNullRef(_writable, ino).IsClaimed = true;
            else
                _shares.Release(Writing(ino));
        }

        return FsError.None;
    }

    /// <summary>Prepares the change of a file whose mode the caller has not read.</summary>
    /// <returns>None, FileInUse, Cancelled, Isolated, Corrupt, Io.</returns>
    public async ValueTask<FsError> ClaimChangeAsync(ulong ino, CancellationToken interrupted)
    {
        if (!IsUnclaimed(ino))
            return FsError.None;
        var (error, item) = await _fs.GetAttributesAsync(ino, interrupted);
        return error == FsError.None ? await ClaimChangeAsync(ino, item.Mode, interrupted) : error;
    }

    /// <summary>Prepares the removal or replacement of a name. The caller passes the claim to <see cref="Release"/>.
    /// </summary>
    /// <returns>None, also if the name does not exist; FileInUse, Cancelled, Isolated.</returns>
    public async ValueTask<(FsError Error, ShareClaim Claim)> ClaimRemovalAsync(
        ulong directory, ReadOnlyMemory<byte> name, CancellationToken interrupted)
    {
        if (!MayHaveWindowsNodes())
            return default;
        var (error, ino, item) = await _fs.LookupAsync(directory, name, interrupted);
        if (error != FsError.None || !InodeAccess.IsRegular(item))
            return (error == FsError.Cancelled ? error : FsError.None, default);
        var claim = new ShareClaim(new ShareKey(ino), ShareBits.Deletes);
        error = await AcquireAsync(claim, interrupted);
        return (error, error == FsError.None ? claim : default);
    }

    /// <summary>Releases the claim of a removal.</summary>
    public void Release(ShareClaim claim)
    {
        if (claim.Bits != ShareBits.None)
            _shares.Release(claim);
    }

    private static ShareClaim Running(ulong ino) => new(new ShareKey(ino), ShareBits.DeniesWriting);

    private static ShareClaim Writing(ulong ino) => new(new ShareKey(ino), ShareBits.Writes);

    private bool NeedsClaim(uint mode) => (mode & ExecuteBits) != 0 || MayHaveWindowsNodes();

    // The daemon's own opens are not recorded.
    private bool IsUnclaimed(ulong ino)
    {
        lock (_mutex)
            return _writable.TryGetValue(ino, out var file) && !file.IsClaimed;
    }

    private void ClaimNew(ulong ino)
    {
        lock (_mutex)
        {
            _shares.AcquireNew(Writing(ino));
            _writable.Add(ino, (OpenCount: 0, IsClaimed: true));
        }
    }

    // The request runs in the background, because it waits until a failed Windows node is fenced.
    private bool MayHaveWindowsNodes()
    {
        if (_shares.TryAcquire(NoWindowsNodes))
        {
            _shares.Release(NoWindowsNodes);
            return false;
        }

        lock (_mutex)
        {
            if (_probe.IsCompleted && (_probedAt is not { } last || _time.GetElapsedTime(last) >= ProbeInterval))
                (_probedAt, _probe) = (_time.GetTimestamp(), ProbeAsync());
        }

        return true;
    }

    private async Task ProbeAsync()
    {
        if (await _shares.AcquireAsync(NoWindowsNodes, CancellationToken.None) == FsError.None)
            _shares.Release(NoWindowsNodes);
    }

    private async ValueTask<FsError> AcquireAsync(ShareClaim claim, CancellationToken interrupted)
    {
        var error = await _shares.AcquireAfterClosesAsync(claim, _time, interrupted);
        if (error != FsError.WouldBlock)
            return error;
        var holder = _shares.FindHolder(claim.Key);
        if (_reports.IsDue(claim.Key.Ino, holder.Rid))
            Refused(claim.Key.Ino, holder);
        return FsError.FileInUse;
    }
}
