using System;
using System.IO;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Archiver.Settings;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Archiver.Sessions;

/// <summary>A copy of the configuration of this host's last "init", with which the next one reads a store that was
/// removed. It is not kept in a store, whose contents must not decide where credentials are sent.</summary>
internal static class EarlierConfiguration
{
    /// <summary>Reads that of an archive; null: there is no valid one.</summary>
    public static ArchiverSettings? Read(string archiveId)
    {
        try
        {
            return ArchiverConfiguration.Read(PathOf(archiveId));
        }
        catch (Exception exception) when (exception is NodeException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Replaces it with a file.</summary>
    public static void Write(string archiveId, string file)
    {
        try
        {
            string path = PathOf(archiveId);
            byte[] text = File.ReadAllBytes(file);
            File.Delete(path);
            TrustedPaths.WriteNewFile(path, "state directory", text);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The next "init" then assumes that a removed store has whatever the others lack.
        }
    }

    // The ID comes from a store, and may be any text.
    private static string PathOf(string archiveId) => Path.Join(
        StateDirectory.Prepare("archives"),
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(archiveId)))[..32] + ".json");
}
