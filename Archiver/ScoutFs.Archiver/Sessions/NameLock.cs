using System;
using System.IO;
using System.Security.Cryptography;
using System.Text;

namespace ScoutFs.Archiver.Sessions;

/// <summary>Keeps two archivers of one name from running on a host, as when both systemd and the node start one. They
/// would take the same share of the work and overwrite each other's record.</summary>
internal static class NameLock
{
    private const int WouldBlock = 11;
    private const int SharingViolation = unchecked((int)0x80070020);

    /// <summary>Takes the lock, which ends with the process at the latest.</summary>
    /// <param name="directory">Holds the lock files.</param>
    /// <param name="name">The archiver's name.</param>
    /// <param name="fsid">Its volume.</param>
    /// <param name="store">Its store.</param>
    /// <returns>Null if the directory is not writable, which must not keep readers waiting.</returns>
    /// <exception cref="IOException">Another archiver has it.</exception>
    public static IDisposable? Take(string directory, string name, ulong fsid, string store)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{name}\n{fsid:x16}\n{store}"));
        string path = Path.Combine(directory, Convert.ToHexStringLower(hash, 0, 16) + ".lock");
        try
        {
            return new FileStream(
                path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose);
        }
        catch (IOException exception) when (exception.HResult is WouldBlock or SharingViolation)
        {
            throw new IOException(
                $"Another archiver named {name} is running on this host. Use either the systemd unit or the key "
                + "\"archiver\" of scoutfs.json, not both.",
                exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
