using System;
using System.Runtime.InteropServices;
using Fsp.Interop;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Makes Windows send an open again, so that the driver releases its locks or uses another path.</summary>
/// <remarks>Only the lookup of an open can ask for a reparse. So the open fails with Retry,
/// <see cref="CreationRetry"/> repeats it on the same thread, and its lookup reports a link. WinFsp then asks where the
/// path leads. All members apply to the request of the calling thread.</remarks>
internal static class OpenReparse
{
    [ThreadStatic]
    private static Step _step;

    [ThreadStatic]
    private static (string? From, string To) _change;

    private enum Step
    {
        None,
        Begun,
        LookedUp,
        Requested,
        Resolving,
    }

    /// <summary>Whether a callback may return Retry. Kernel-mode opens have no lookup, and so cannot.</summary>
    public static bool IsPossible => _step == Step.LookedUp;

    /// <summary>Whether the lookup has reported a link for <see cref="Request"/>.</summary>
    public static bool IsResolving => _step == Step.Resolving;

    /// <summary>Whether that link leads to another volume.</summary>
    public static bool LeavesDrive => _change.From is null;

    /// <summary>Called before and after a request to open or create.</summary>
    public static void SetInOpen(bool isInOpen) => _step = isInOpen ? Step.Begun : Step.None;

    /// <summary>Called at the start of the lookup for an access check.</summary>
    /// <returns>Whether it must report a link.</returns>
    public static bool BeginLookup() => (_step = _step switch
    {
        Step.None => Step.None,
        Step.Requested => Step.Resolving,
        _ => Step.LookedUp,
    }) == Step.Resolving;

    /// <summary>Called when a callback returns Retry.</summary>
    /// <param name="from">The callback's path: that of the request or of one of its directories; null to leave the
    /// drive.</param>
    /// <param name="to">The path to use in its place.</param>
    public static void Request(string? from, string to) => (_step, _change) = (Step.Requested, (from, to));

    /// <summary>Answers as WinFsp does for a resolved path: with a link.</summary>
    public static NtStatus Resolve(string path, out IoStatusBlock result, IntPtr buffer, IntPtr size)
    {
        var (from, to) = _change;
        if (from is not null && from != to)
            path = (to + path[Math.Min(from.Length, path.Length)..]).Replace(@"\\", @"\", StringComparison.Ordinal);
        byte[] link = from is null ? ReparsePoint.OfAbsoluteLink(to) : ReparsePoint.OfRelativeLink(path);
        result = new IoStatusBlock { Status = (IntPtr)NtStatus.Reparse, Information = (nint)ReparsePoint.TagOf(link) };
        if (link.Length > Marshal.ReadIntPtr(size))
            return NtStatus.ReparsePointNotResolved;
        Marshal.Copy(link, 0, buffer, link.Length);
        Marshal.WriteIntPtr(size, link.Length);
        return NtStatus.Reparse;
    }
}
