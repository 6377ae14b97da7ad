using System;
using Microsoft.Extensions.Logging;
using ScoutFs.Service.Logging;

namespace ScoutFs.Service.Supervision;

/// <summary>Log messages of the service. Event IDs follow the rules of <see cref="NodeMessages"/>.</summary>
internal static partial class SupervisorMessages
{
    [LoggerMessage(2020, LogLevel.Information, "Starting the service with {Count} volumes from {Configuration}")]
    public static partial void ServiceStarting(this ILogger log, int count, string configuration);

    [LoggerMessage(2021, LogLevel.Information, "{Volume} is mounted on {MountPoint} by process {ProcessId}")]
    public static partial void VolumeMounted(this ILogger log, string volume, string mountPoint, int processId);

    [LoggerMessage(2022, LogLevel.Information, "{Volume} was unmounted and is no longer supervised")]
    public static partial void VolumeUnmounted(this ILogger log, string volume);

    [LoggerMessage(2023, LogLevel.Information, "The node of {Volume} exited with code {Code}")]
    public static partial void VolumeEnded(this ILogger log, string volume, int code);

    [LoggerMessage(2024, LogLevel.Information,
        "An administrator asked to unmount {MountPoint}; it is no longer supervised")]
    public static partial void VolumeReleased(this ILogger log, string mountPoint);

    [LoggerMessage(2025, LogLevel.Information, "scoutfs-archiver: {Line}")]
    public static partial void ArchiverOutput(this ILogger log, string line);

    [LoggerMessage(2135, LogLevel.Warning, "scoutfs-archiver: {Line}")]
    public static partial void ArchiverWarning(this ILogger log, string line);

    [LoggerMessage(2133, LogLevel.Warning, "scoutfs-archiver is not running; restarting it in {Delay}. {Reason}")]
    public static partial void ArchiverFailed(this ILogger log, TimeSpan delay, string reason);

    [LoggerMessage(
        2026,
        LogLevel.Information,
        "scoutfs-archiver (PID {ProcessId}) still waits for a tape drive or a store, and exits within five minutes")]
    public static partial void ArchiverLingers(this ILogger log, int processId);

    [LoggerMessage(2027, LogLevel.Information, "Stopping scoutfs-archiver (PID {ProcessId}), because {Path} exists")]
    public static partial void ArchiverStopping(this ILogger log, int processId, string path);

    [LoggerMessage(2136, LogLevel.Warning, "scoutfs-archiver is stopped. Delete {Path} to start it")]
    public static partial void ArchiverStopped(this ILogger log, string path);

    [LoggerMessage(2028, LogLevel.Information, "Starting scoutfs-archiver, because {Path} no longer stops it")]
    public static partial void ArchiverResumed(this ILogger log, string path);

    [LoggerMessage(2137, LogLevel.Warning, "The stop file of scoutfs-archiver is ignored. {Reason}")]
    public static partial void ArchiverStopRefused(this ILogger log, string reason);

    [LoggerMessage(
        2134,
        LogLevel.Warning,
        "Cannot listen at {Path}: {Reason} Until the service restarts, \"scoutfs mount\" cannot use it")]
    public static partial void ControlPipeFailed(this ILogger log, string path, string reason);

    [LoggerMessage(2120, LogLevel.Warning, "{Volume} is not mounted; trying again in {Pause}. {Reason}")]
    public static partial void VolumeFailed(this ILogger log, string volume, string reason, TimeSpan pause);

    [LoggerMessage(
        1001,
        LogLevel.Error,
        "{Volume} cannot be mounted as it is configured. {Reason} Correct it, then restart the service")]
    public static partial void VolumeImpossible(this ILogger log, string volume, string reason);

    [LoggerMessage(
        2121, LogLevel.Error, "The node of {Volume} did not exit and was killed; the next mount recovers the volume")]
    public static partial void VolumeKilled(this ILogger log, string volume);

    [LoggerMessage(
        2332,
        LogLevel.Error,
        "The node of {Volume} was killed but remains until the OS completes or fails its I/O. Check its disks")]
    public static partial void VolumeStuck(this ILogger log, string volume);
}
