using System;
using System.IO;
using System.Linq;
using ScoutFs.Platform.Text;

namespace ScoutFs.Devices;

/// <summary>Recovers the original bytes of this process's command line.</summary>
/// <remarks>
/// Linux names are bytes, and .NET replaces invalid UTF-8 with U+FFFD, so an argument could name the wrong file. This
/// class preserves such bytes with the encoding of <see cref="NameText"/>.
/// </remarks>
public static class ProgramArguments
{
    private const char Replaced = '\ufffd';

    /// <summary>Restores the original bytes of the arguments.</summary>
    /// <param name="args">The arguments of Main.</param>
    /// <exception cref="IOException">/proc/self/cmdline cannot be read.</exception>
    public static string[] Restore(string[] args) =>
        OperatingSystem.IsLinux() && args.Any(arg => arg.Contains(Replaced, StringComparison.Ordinal))
            ? Read(File.ReadAllBytes("/proc/self/cmdline"), args.Length)
            : args;

    /// <summary>Returns the last arguments of a command line, skipping the executable and any launcher.</summary>
    /// <param name="line">NUL-terminated arguments.</param>
    /// <param name="count">Number of arguments to return.</param>
    public static string[] Read(ReadOnlySpan<byte> line, int count)
    {
        string[] args = new string[count];
        for (int i = count - 1; i >= 0; i--)
        {
            line = line[..^1];
            int start = line.LastIndexOf((byte)0) + 1;
            args[i] = NameText.Decode(line[start..]);
            line = line[..start];
        }

        return args;
    }
}
