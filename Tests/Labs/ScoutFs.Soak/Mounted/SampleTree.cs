using System;
using System.Globalization;
using System.IO;
using System.Text;
using ScoutFs.Testing.FileScripts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Mounted;

/// <summary>Trees of files as people have them: many small ones, few large, links, times, modes.</summary>
internal static class SampleTree
{
    private const int FilesPerFolder = 40;
    private const int MaxFileBytes = 1 << 20;

    /// <summary>Makes a tree.</summary>
    public static void Make(string directory, int countFiles, Prng prng)
    {
        string folder = directory;
        for (int i = 0; i < countFiles; i++)
        {
            if (i % FilesPerFolder == 0)
            {
                string parent = i % (8 * FilesPerFolder) == 0 ? directory : folder;
                folder = Path.Combine(parent, string.Create(CultureInfo.InvariantCulture, $"folder {i}"));
                _ = Directory.CreateDirectory(folder);
            }

            string path = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"file-{i}"));
            if (i % 50 == 49)
            {
                _ = File.CreateSymbolicLink(path, $"file-{i - 1}");
                continue;
            }

            byte[] bytes = new byte[SizeOf(prng)];
            Pattern.Fill(bytes, prng.NextUInt64(), 0);
            File.WriteAllBytes(path, bytes);
            if (i % 10 == 0 && !OperatingSystem.IsWindows())
                File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute | UnixFileMode.GroupRead);
            File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddMilliseconds(prng.NextUInt64(1UL << 40)));
        }
    }

    /// <summary>Some text in lines.</summary>
    public static string Text(int countLines, Prng prng)
    {
        var text = new StringBuilder();
        for (int i = 0; i < countLines; i++)
            _ = text.Append(CultureInfo.InvariantCulture, $"line {i} says {prng.NextUInt64():x}\n");
        return text.ToString();
    }

    // As often below 1 KiB as between 1 KiB and 1 MiB, and 16 KiB or so on average.
    private static int SizeOf(Prng prng) => prng.NextInt32(1 + (MaxFileBytes >> prng.NextInt32(21)));
}
