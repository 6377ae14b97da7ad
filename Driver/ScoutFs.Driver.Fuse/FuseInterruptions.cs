using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse;

/// <summary>Ends requests whose callers are being killed, and no others.</summary>
/// <remarks>
/// <para>The kernel tells of every signal that a waiting caller gets, a timer's too, and never restarts what ends with
/// EINTR, which programs do not expect of files. So a signal alone ends nothing. But the kernel tells once only: a
/// caller who was told of is looked at again and again for as long as the request lasts, which ends when the caller is
/// dying.</para>
/// <para>What the kernel tells may come before the request itself; it is kept for a while.</para>
/// </remarks>
internal sealed class FuseInterruptions
{
    private const int MaxPollsForUnknown = 40;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Func<ulong, FuseRequest?> _find;
    private readonly Lock _latch = new();

    // Guarded by _latch: requests to look at, with how often they were not found.
    private readonly Dictionary<ulong, int> _noted = [];
    private bool _isLooking;

    /// <summary>Creates it for a connection.</summary>
    /// <param name="find">Finds the request of a number that is at work.</param>
    public FuseInterruptions(Func<ulong, FuseRequest?> find) => _find = find;

    /// <summary>The caller of a request got a signal.</summary>
    public void Add(ulong unique)
    {
        lock (_latch)
        {
            _noted[unique] = 0;
            if (_isLooking)
                return;
            _isLooking = true;
        }

        _ = Task.Run(PollAsync);
    }

    /// <summary>Whether a thread is there and about to end.</summary>
    public static bool IsBeingKilled(uint thread)
    {
        try
        {
            return thread != 0 && IsDying(ReadStatus(thread));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Whether a thread is about to end: Linux notes SIGKILL on each thread that any signal kills.</summary>
    internal static bool IsDying(string status)
    {
        const string label = "SigPnd:";
        const ulong killed = 1UL << 8;
        int start = status.IndexOf(label, StringComparison.Ordinal);
        if (start < 0)
            return true;
        var digits = status.AsSpan(start + label.Length).TrimStart();
        return ulong.TryParse(digits[..16], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong pending)
            && (pending & killed) != 0;
    }

    private async Task PollAsync()
    {
        while (true)
        {
            ulong[] uniques;
            lock (_latch)
                uniques = [.. _noted.Keys];
            foreach (ulong unique in uniques)
                LookAt(unique);
            lock (_latch)
            {
                if (_noted.Count == 0)
                {
                    _isLooking = false;
                    return;
                }
            }

            await Task.Delay(PollInterval);
        }
    }

    private void LookAt(ulong unique)
    {
        var request = _find(unique);
        bool isOver = request is not null && IsCallerDying(request) && request.Interrupt(unique);
        lock (_latch)
        {
            // One that was found and is gone has ended; one never found may not have been read yet.
            int looks = request is null ? _noted[unique] + 1 : MaxPollsForUnknown;
            if (isOver || (request is null && looks > MaxPollsForUnknown))
                _ = _noted.Remove(unique);
            else
                _noted[unique] = looks;
        }
    }

    // Callers in a world of their own have no number here. Of what they wait for, only reads can last.
    private static bool IsCallerDying(FuseRequest request)
    {
        uint thread = request.Header.Pid;
        if (thread == 0)
            return request.Header.Opcode == FuseOpcode.Read;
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
