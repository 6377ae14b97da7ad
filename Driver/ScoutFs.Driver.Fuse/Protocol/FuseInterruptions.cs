using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>Cancels a request only if its caller is being killed or waits for a file lock.</summary>
/// <remarks>
/// <para>The kernel sends INTERRUPT for any signal to a waiting caller, even a timer's, and never restarts a call that
/// fails with EINTR, which applications do not expect from files. A signal alone therefore cancels nothing. Because the
/// kernel sends only one INTERRUPT per request, the caller is then polled until the request completes or a fatal signal
/// is pending.</para>
/// <para>An INTERRUPT can arrive before its request, so it is remembered for a while.</para>
/// </remarks>
internal sealed class FuseInterruptions
{
    private const int MaxPollsForUnknown = 40;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Func<ulong, FuseRequest?> _find;
    private readonly Func<ulong, bool> _areWritersWaiting;
    private readonly Lock _mutex = new();

    // Guarded by _mutex: the requests to poll, each with the number of polls that did not find it.
    private readonly Dictionary<ulong, int> _noted = [];
    private bool _isPolling;

    /// <summary>Creates the tracker of a connection.</summary>
    /// <param name="find">Finds an in-flight request by its unique ID.</param>
    /// <param name="areWritersWaiting">Whether the writers of an inode wait for a recall or for free space.</param>
    public FuseInterruptions(Func<ulong, FuseRequest?> find, Func<ulong, bool> areWritersWaiting) =>
        (_find, _areWritersWaiting) = (find, areWritersWaiting);

    /// <summary>Records that the caller of a request received a signal.</summary>
    public void Add(ulong unique)
    {
        if (_find(unique) is { Header.Opcode: FuseOpcode.SetLockWait } waiting && waiting.Interrupt(unique))
            return;
        lock (_mutex)
        {
            _noted[unique] = 0;
            if (_isPolling)
                return;
            _isPolling = true;
        }

        _ = Task.Run(PollAsync);
    }

    /// <summary>Whether the caller of a request exists and has a signal pending that cancels the request.</summary>
    public static bool HasCancelingSignal(FuseRequest request)
    {
        uint thread = request.Header.Pid;
        if (thread == 0)
            return false;
        try
        {
            string status = ReadStatus(thread);
            return IsDying(status) || (request.Header.Opcode == FuseOpcode.SetLockWait && IsSignaled(status));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Whether a thread is being killed. For any fatal signal, Linux marks SIGKILL pending on it.</summary>
    internal static bool IsDying(string status)
    {
        const ulong killed = 1UL << 8;
        return FindMask(status, "SigPnd:") is not { } pending || (pending & killed) != 0;
    }

    /// <summary>Whether a signal has interrupted a thread that waits for a reply.</summary>
    /// <remarks>A signal for the process may be meant for another thread, and EINTR would then reach this one as
    /// ERESTARTSYS. Only a thread that has been interrupted goes on to wait in state D.</remarks>
    internal static bool IsSignaled(string status) =>
        status.Contains("\nState:\tD", StringComparison.Ordinal)
        && ((FindMask(status, "SigPnd:") | FindMask(status, "ShdPnd:")) & ~FindMask(status, "SigBlk:")) > 0;

    private static ulong? FindMask(string status, string label)
    {
        int start = status.IndexOf(label, StringComparison.Ordinal);
        if (start < 0)
            return null;
        var digits = status.AsSpan(start + label.Length).TrimStart();
        return ulong.TryParse(digits[..16], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong mask)
            ? mask
            : 0;
    }

    private async Task PollAsync()
    {
        while (true)
        {
            ulong[] uniques;
            lock (_mutex)
                uniques = [.. _noted.Keys];
            foreach (ulong unique in uniques)
                CheckCaller(unique);
            lock (_mutex)
            {
                if (_noted.Count == 0)
                {
                    _isPolling = false;
                    return;
                }
            }

            await Task.Delay(PollInterval);
        }
    }

    private void CheckCaller(ulong unique)
    {
        var request = _find(unique);
        bool isOver = request is not null
            && (request.Header.Opcode == FuseOpcode.SetLockWait || IsCallerDying(request))
            && request.Interrupt(unique);
        lock (_mutex)
        {
            // A request that disappears after it was found has completed. One that was never found may still be unread.
            int polls = request is null ? _noted[unique] + 1 : MaxPollsForUnknown;
            if (isOver || (request is null && polls > MaxPollsForUnknown))
                _ = _noted.Remove(unique);
            else
                _noted[unique] = polls;
        }
    }

    // Callers outside our PID namespace have PID 0 and cannot be checked. Any signal ends their wait for a recall,
    // which may never come, or for space, so that they can be killed. An fsync is exempt, because applications take its
    // failure for lost data.
    private bool IsCallerDying(FuseRequest request)
    {
        uint thread = request.Header.Pid;
        if (thread == 0)
        {
            return request.Header.Opcode is FuseOpcode.Write or FuseOpcode.SetAttr or FuseOpcode.Fallocate
                ? _areWritersWaiting(request.Header.Node)
                : request.IsRecalling;
        }

        try
        {
            return IsDying(ReadStatus(thread));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    private static string ReadStatus(uint thread) =>
        File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{thread}/status"));
}
