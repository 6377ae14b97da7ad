using System;
using System.IO;

namespace ScoutFs.Platform.Files;

/// <summary>Tells when a secret in a file was renewed.</summary>
public static class WriteTime
{
    /// <summary>The mtime of a file, or of a link's target, which renewal tools often replace. The default value: the
    /// file cannot be opened.</summary>
    public static DateTime Of(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return File.GetLastWriteTimeUtc(file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }
}
