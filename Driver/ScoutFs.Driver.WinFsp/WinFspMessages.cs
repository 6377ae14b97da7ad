using System;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Driver.WinFsp;

/// <summary>What the front end logs.</summary>
internal static partial class WinFspMessages
{
    [LoggerMessage(1002, LogLevel.Error, "{Fault}")]
    public static partial void WinFspMissing(this ILogger log, string fault);

    [LoggerMessage(1003, LogLevel.Error, "{Fault}")]
    public static partial void WinFspUnsuitable(this ILogger log, string fault);

    [LoggerMessage(
        1010,
        LogLevel.Warning,
        "WinFsp {Release} has known vulnerabilities (CVE-2026-3006, CVE-2026-7162) and can deadlock when a change "
        + "notification races with a rename. Notifications are therefore off: directory watchers and mapped files do "
        + "not see changes by archive agents or other nodes. Upgrade to WinFsp 2.2 or later from https://winfsp.dev")]
    public static partial void WinFspVulnerable(this ILogger log, WinFspRelease release);

    [LoggerMessage(
        1011,
        LogLevel.Warning,
        "{MountPoint} is mounted without kernel_cache, which needs change notifications. Upgrade to WinFsp 2.2 or "
        + "later to use it")]
    public static partial void KernelCacheDisabled(this ILogger log, string mountPoint);

    [LoggerMessage(3104, LogLevel.Warning, "{Path} was to be deleted and stays: {Status}")]
    public static partial void DeletionFailed(this ILogger log, string path, NtStatus status);

    [LoggerMessage(3105, LogLevel.Warning, "{Path} was to be deleted; another file has its name by now and stays")]
    public static partial void DeletionMissed(this ILogger log, string path);

    [LoggerMessage(
        3201,
        LogLevel.Warning,
        "{Path} cannot be opened: its name differs in case alone from that of another file that is open. Rename one of "
        + "them")]
    public static partial void NamesCollide(this ILogger log, string path);

    [LoggerMessage(
        3202,
        LogLevel.Warning,
        "Directory {Ino} has too many names to find them whatever their case; they are found as they are written")]
    public static partial void NameIndexTooLarge(this ILogger log, ulong ino);

    [LoggerMessage(
        3203,
        LogLevel.Warning,
        "{Path} cannot be opened: another node replaced it, and Windows has not released the previous file of that "
        + "name, which is still open on this node. Try again, or close the application that has it open")]
    public static partial void NameStillOpen(this ILogger log, string path);

    [LoggerMessage(
        3301,
        LogLevel.Warning,
        "{Sid} has no number on the volume, and for Linux his files are nobody's. \"scoutfs volume windows --user "
        + "{Sid}=NUMBER\" gives him one, from the next mount on")]
    public static partial void IdMissing(this ILogger log, string sid);

    [LoggerMessage(3302, LogLevel.Warning, "Users and groups keep the numbers that they had an hour ago. {Reason}")]
    public static partial void DirectoryUnreadable(this ILogger log, string reason);

    [LoggerMessage(4101, LogLevel.Information, "{Path} is in the archive, and a program waits for it")]
    public static partial void RecallBegun(this ILogger log, string path);

    [LoggerMessage(
        4102,
        LogLevel.Information,
        "{Path} is in the archive and is not brought for the program that wants to read or change it")]
    public static partial void RecallRefused(this ILogger log, string path);

    [LoggerMessage(
        4103,
        LogLevel.Warning,
        "The archive has not brought {Path} in time, and a program has got an error. A later try succeeds once the "
        + "contents are there")]
    public static partial void RecallTimedOut(this ILogger log, string path);

    [LoggerMessage(
        4107,
        LogLevel.Error,
        "{Path} does not have what a program has changed in it through a mapping ({Status}). Let the program save it "
        + "again")]
    public static partial void WriteLost(this ILogger log, string path, NtStatus status);

    [LoggerMessage(
        4110,
        LogLevel.Error,
        "Windows was to write out what it keeps of files on {MountPoint} and has not: {Reason}. What programs have "
        + "written last to files that are open may be missing")]
    public static partial void NotFlushed(this ILogger log, string mountPoint, string reason);

    [LoggerMessage(
        3210,
        LogLevel.Warning,
        "The leader, or a node that has had {Path} open, has not said in time whether it may be used, and a program "
        + "has got an error. \"scoutfs status\" on the node that leads shows who is gone")]
    public static partial void SharingTimedOut(this ILogger log, string path);

    [LoggerMessage(
        3211,
        LogLevel.Warning,
        "Share modes cannot be read from this version of WinFsp: programs of this node keep nobody on other nodes "
        + "from their files. With WinFsp 2.1 or 2.2 they do")]
    public static partial void ShareModesUnknown(this ILogger log);

    [LoggerMessage(3901, LogLevel.Critical, "A request met a broken invariant; the mount is isolated")]
    public static partial void RequestBroke(this ILogger log, Exception exception);

    [LoggerMessage(3903, LogLevel.Error, "A request failed; its program gets an I/O error")]
    public static partial void RequestFailed(this ILogger log, Exception exception);

    [LoggerMessage(3902, LogLevel.Error, "WinFsp sends no more requests: its driver is gone")]
    public static partial void DriverGone(this ILogger log);
}
