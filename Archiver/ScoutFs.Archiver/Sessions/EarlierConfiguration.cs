using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Hosting;
using ScoutFs.Platform.Files;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Archiver.Sessions;

/// <summary>A copy of the configuration of this host's last "init", or else of its first "run". With it, the next
/// "init" reads a store that was removed.</summary>
/// <remarks>It is not kept in a store, whose contents must not decide where credentials are sent.</remarks>
internal static class EarlierConfiguration
{
    private const string Stamps = ".stamps";

    /// <summary>Reads that of a mount point, or else the archive's last one; null: there is no valid one.</summary>
    public static ArchiverSettings? Read(string archiveId, string volume) =>
        Try(() => ArchiverConfiguration.Read(PathOf(archiveId, volume)))
        ?? Try(() => ArchiverConfiguration.Read(PathOf(archiveId, "")));

    /// <summary>Names of the directory stores whose mark was replaced by a copy since then.</summary>
    public static string[] ListCopied(string archiveId, ArchiverSettings settings)
    {
        string[] known = Try(() => File.ReadAllLines(PathOf(archiveId, settings.Volume) + Stamps)) ?? [];
        return
        [
            .. from store in settings.Stores
               let stamp = StampOf(store)
               where known.Any(old => old != stamp && old.Split(' ')[0] == stamp?.Split(' ')[0])
               select store.Name,
        ];
    }

    /// <summary>Replaces it with a file, and notes which files the marks of some stores are.</summary>
    /// <remarks>If that fails, the next "init" assumes that a removed store has whatever the others lack.</remarks>
    public static void Write(string archiveId, string file, IEnumerable<StoreSettings> stores) => _ = Try(() =>
    {
        string path = PathOf(archiveId, ArchiverConfiguration.Read(file).Volume);
        Replace(PathOf(archiveId, ""), File.ReadAllBytes(file));
        Replace(path, File.ReadAllBytes(file));
        Replace(path + Stamps, Encoding.UTF8.GetBytes(string.Join('\n', stores.Select(StampOf).OfType<string>())));
        return path;
    });

    private static void Replace(string path, byte[] text)
    {
        File.Delete(path);
        TrustedPaths.WriteNewFile(path, "state directory", text);
    }

    // The digest includes the bytes, because an upgrade replaces the mark too.
    private static string? StampOf(StoreSettings store) => !store.IsDirectory ? null : Try(() =>
    {
        string mark = Path.Join(store.Directory, StoreMark.Key);
        return $"{DigestOf(mark + File.ReadAllText(mark))} {FileVersion.Find(mark)}";
    });

    private static T? Try<T>(Func<T> access)
        where T : class
    {
        try
        {
            return access();
        }
        catch (Exception exception) when (exception is NodeException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // The ID comes from a store, and may be any text.
    private static string PathOf(string archiveId, string volume) =>
        Path.Join(StateDirectory.Prepare("archives"), DigestOf(archiveId + volume) + ".json");

    private static string DigestOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..32];
}
