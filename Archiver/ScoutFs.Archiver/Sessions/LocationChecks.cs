using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Sessions;

/// <summary>Refuses places for an archive or a rebuild that would cost data.</summary>
internal static class LocationChecks
{
    /// <summary>Refuses a mount point that does not exist. The volume need not be mounted there yet.</summary>
    public static void RequireMountPoint(string volume)
    {
        if (!Directory.Exists(volume))
        {
            throw new NodeException(
                $"There is no directory {volume}. Mount the volume there, or correct its path.", ExitCodes.Usage);
        }
    }

    /// <summary>Refuses a store directory on the archived volume, through any of its mounts.</summary>
    public static async Task RequireOffVolumeAsync(string store, string volume, CancellationToken cancellationToken)
    {
        if (await IsOnVolumeAsync(store, volume, cancellationToken))
        {
            throw new NodeException(
                $"The archive {store} is on the volume {volume}, and would be lost with it. Choose a directory on "
                + "another disk, outside the volume.",
                ExitCodes.Usage);
        }
    }

    /// <summary>Refuses a key file on the archived volume or in a store.</summary>
    public static async Task RequireKeyApartAsync(string file, ArchiverSettings settings, CancellationToken end)
    {
        string? place = await IsOnVolumeAsync(file, settings.Volume, end)
            || await IsOnVolumeAsync(Path.GetDirectoryName(file) ?? file, settings.Volume, end)
                ? $"on the volume {settings.Volume}, and would be lost with it"
                : settings.Stores.Where(store => store.IsDirectory && IsBelow(file, store.Directory))
                    .Select(store => $"in the store {store.Location}, where it protects nothing").FirstOrDefault();
        if (place is not null)
            throw new NodeException($"The key file {file} is {place}. Choose another place.", ExitCodes.Usage);
    }

    /// <summary>Refuses a volume that has files, unless a rebuild of the same state made them, and the volume has not
    /// been in use since that finished.</summary>
    public static async Task RequireRebuildTargetAsync(
        IArchiveVolume volume, ArchiveView store, (ulong Fsid, long Time) lost, ulong target, CancellationToken end)
    {
        // Windows creates two folders on every drive.
        bool hasFiles = await volume.ListDirectoryAsync(InodeState.RootIno, end).AnyAsync(
            entry => !OperatingSystem.IsWindows()
                || entry.Name.ToUpperInvariant() is not ("SYSTEM VOLUME INFORMATION" or "$RECYCLE.BIN"),
            end);
        if (!await RebuildMark.IsUnfinishedAsync(volume, end))
        {
            // A clone or a rollback is an heir too, but has no mark.
            if (hasFiles && !(await VolumeRecord.IsHeirAsync(store, lost.Fsid, target, end)
                && await RebuildMark.ExistsAsync(store, target, end)))
                throw Refuse("is not empty", "Rebuild into a new volume.");
            if (await RebuildMark.IsUsedSinceAsync(volume, store, target, end))
                throw Refuse("was rebuilt and has been in use since", "Rebuild into a new volume.");
        }

        if (hasFiles && await RebuildMark.FindOriginAsync(volume, end) is var (fsid, time) && (fsid, time) != lost)
        {
            string at = time == long.MaxValue ? "and without --at" : $"--at {ClockLog.TextOf(time)}";
            throw Refuse(
                "has files of another rebuild",
                $"Repeat that one, with --from {fsid:x16} {at}, or rebuild into a new volume.");
        }

        NodeException Refuse(string fact, string advice) =>
            new($"The volume at {volume.MountPoint} {fact}. Nothing was changed. {advice}");
    }

    private static bool IsBelow(string path, string directory) =>
        Path.GetRelativePath(directory, path) is var relative && !Path.IsPathRooted(relative)
        && relative.Split(Path.DirectorySeparatorChar)[0] != "..";

    private static async Task<bool> IsOnVolumeAsync(string path, string volume, CancellationToken end) =>
        IsBelow(path, volume)
            || (await FindFsidAsync(path, end) is { } fsid && fsid == await FindFsidAsync(volume, end));

    private static async Task<ulong?> FindFsidAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            using var volume = await ScoutFsVolume.OpenAsync(path, cancellationToken);
            return volume.Fsid;
        }
        catch (ScoutFsException exception) when (exception.Error == ScoutFsError.NotMounted)
        {
            return null;
        }
    }
}
