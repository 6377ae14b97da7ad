using System;
using System.IO;

namespace ScoutFs.PowerShell.Shared;

/// <summary>Local file I/O that reports failures as cmdlet errors.</summary>
internal static class LocalFiles
{
    /// <summary>Writes a file as a whole.</summary>
    /// <exception cref="ScoutFsException">It cannot be written.</exception>
    public static void Write(string path, string text) => Try(() =>
    {
        File.WriteAllText(path, text);
        return 0;
    });

    /// <summary>Reads the lines of a file.</summary>
    /// <exception cref="ScoutFsException">It cannot be read.</exception>
    public static string[] ReadLines(string path) => Try(() => File.ReadAllLines(path));

    /// <summary>Runs a file operation and translates its exceptions.</summary>
    /// <exception cref="ScoutFsException">The operation failed.</exception>
    public static T Try<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            string id = exception switch
            {
                FileNotFoundException or DirectoryNotFoundException => "NotFound",
                UnauthorizedAccessException => "AccessDenied",
                _ => "Io",
            };
            throw new ScoutFsException(id, exception.Message);
        }
    }
}
