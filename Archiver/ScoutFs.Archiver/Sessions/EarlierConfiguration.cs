using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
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
/// <param name="state">The state directory.</param>
internal sealed class EarlierConfiguration(string state)
{
    private const string Stamps = ".stamps";

    private static readonly TimeSpan StampTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Reads that of a mount point, or else the archive's last one; null: there is no valid one.</summary>
    public ArchiverSettings? Read(string archiveId, string volume) =>
        Try(() => ArchiverConfiguration.Read(PathOf(archiveId, volume)))
        ?? Try(() => ArchiverConfiguration.Read(PathOf(archiveId, "")));

    /// <summary>Names of the directory stores whose mark was replaced by a copy since then.</summary>
    public string[] ListCopied(string archiveId, ArchiverSettings settings)
    {
        string[] known = ReadStamps(archiveId, settings.Volume);
        return
        [
            .. from store in settings.Stores
               let stamp = StampOf(store)
               where known.Any(old => old != stamp && KeyOf(old) == KeyOf(stamp))
               select store.Name,
        ];
    }

    /// <summary>Replaces it with a file, and notes which files the marks of some stores are. What was noted of other
    /// stores, and of those that are away, is kept: a later "init" must still notice a swap of their disks.</summary>
    /// <returns>A warning if that has failed; otherwise null.</returns>
    public string? Write(string archiveId, string file, IEnumerable<StoreSettings> stores)
    {
        try
        {
            string volume = ArchiverConfiguration.Read(file).Volume;
            string path = PathOf(archiveId, volume);
            var stamps = ListStamps(stores).UnionBy(ReadStamps(archiveId, volume), KeyOf);
            Replace(PathOf(archiveId, ""), File.ReadAllBytes(file));
            Replace(path, File.ReadAllBytes(file));
            Replace(path + Stamps, Encoding.UTF8.GetBytes(string.Join('\n', stamps)));
            return null;
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            return "This host cannot keep a copy of the configuration, so a later \"init\" may not compare a store "
                + "that has moved or left. Correct the cause, and run \"init\" again before you change the stores. "
                + exception.Message;
        }
    }

    // A store that hangs must not block "run", and so the recalls from the others. It counts as away.
    private static string[] ListStamps(IEnumerable<StoreSettings> stores)
    {
        var stamps = new ConcurrentQueue<string?>();
        var readers = stores.Select(store => new Thread(() => stamps.Enqueue(StampOf(store))) { IsBackground = true })
            .ToList();
        readers.ForEach(reader => reader.Start());
        readers.ForEach(reader => reader.Join(StampTimeout));
        return [.. stamps.OfType<string>()];
    }

    private static bool IsFailure(Exception exception) =>
        exception is NodeException or IOException or UnauthorizedAccessException;

    private static void Replace(string path, byte[] text)
    {
        File.Delete(path);
        TrustedPaths.WriteNewFile(path, "state directory", text);
    }

    private string[] ReadStamps(string archiveId, string volume) =>
        Try(() => File.ReadAllLines(PathOf(archiveId, volume) + Stamps)) ?? [];

    private static string? KeyOf(string? stamp) => stamp?.Split(' ')[0];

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
        catch (Exception exception) when (IsFailure(exception))
        {
            return null;
        }
    }

    // The ID comes from a store, and may be any text.
    private string PathOf(string archiveId, string volume) =>
        Path.Join(StateDirectory.Prepare(state, "archives"), DigestOf(archiveId + volume) + ".json");

    private static string DigestOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..32];
}
