using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>Predicts whether a request for offline data will overtake an open or a notification on its way to the
/// file's lock, which would then wait for the recall with the rename lock held.</summary>
/// <remarks>The daemon sees a request only after it has that lock. But programs make requests right after their open
/// and after each other, so a path that has been idle is unlikely to get one at that moment. Thread-safe.</remarks>
internal sealed class LockRaces(OpenFiles open, TimeProvider time)
{
    // The idle time for those that can afford it: notifications are deferred, and readers can use an alias.
    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _mutex = new();
    private readonly RecentPaths _notified = new(LongPause, time);
    private readonly RecentPaths _used = new(LongPause, time);

    /// <summary>Admits a notification or an eviction, unless a request may overtake it.</summary>
    /// <param name="key">Its path.</param>
    /// <param name="offline">An open of that path, if the file is offline.</param>
    /// <param name="isRepeated">The caller tries again, so a use of unknown age can count as recent.</param>
    public bool TryNotify(PathKey key, OpenFile? offline, bool isRepeated = true)
    {
        lock (_mutex)
        {
            var idleTime = offline is null ? TimeSpan.MaxValue
                : isRepeated ? IdleTimeOf(ListUsers(offline.Ino, key), key)
                : _used.AgeOf(key);
            if (idleTime < LongPause)
                return false;
            _notified.Add(key);
            return true;
        }
    }

    /// <summary>Admits a registered open of an offline file, unless it may be overtaken, or overtake a notification.
    /// </summary>
    /// <returns>Success; RetryByAlias; Retry if it should wait a moment.</returns>
    public NtStatus TryJoin(OpenFile file, OpenRequest request)
    {
        lock (_mutex)
        {
            var others = ListUsers(file.Ino, file.Key);
            var notifiedAgo = others.Remove(file) ? _notified.AgeOf(file.Key) : TimeSpan.MaxValue;
            var handles = others.FindAll(static other => !other.HasNoHandle);

            // A reader shares the path of a writer, for its byte-range locks and pages.
            bool prefersAlias = request.IsQuery
                ? others.Count > 0
                : (handles.Count > 0 || notifiedAgo < LongPause) && !handles.Exists(static one => one.MayWriteData);
            if (prefersAlias && request.MayUseAlias)
                return NtStatus.RetryByAlias;
            if (notifiedAgo < ShortPause || IdleTimeOf(others, file.Key) < ShortPause)
                return NtStatus.Retry;
            if (MayTransfer(file))
                _used.Add(file.Key);
            file.WasUsed = false;
            return NtStatus.Success;
        }
    }

    private static bool MayTransfer(OpenFile file) => file.Stream is null && (!file.HasNoHandle || file.MayMap)
        && (ShareClaims.BitsOf(file.Granted) & ~ShareBits.Deletes) != ShareBits.None;

    private List<OpenFile> ListUsers(ulong ino, PathKey key) =>
        open.ListOf(ino).FindAll(file => file.Key == key && MayTransfer(file));

    // Reads and writes only set a flag, so a use counts from the time when it is noticed.
    private TimeSpan IdleTimeOf(List<OpenFile> users, PathKey key)
    {
        if (users.Exists(static user => user.WasUsed))
            _used.Add(key);
        users.ForEach(static user => user.WasUsed = false);
        return users.Count == 0 ? TimeSpan.MaxValue : _used.AgeOf(key);
    }
}
