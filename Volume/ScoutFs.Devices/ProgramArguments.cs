using System;
using System.IO;
using System.Linq;
using ScoutFs.Platform.Text;

namespace ScoutFs.Devices;

/// <summary>The command line of this process as it was typed.</summary>
/// <remarks>
/// Names are bytes on Linux, and .NET makes the same text of all that are no UTF-8: a program that took it would find
/// another file. Here such bytes are kept, as <see cref="NameText"/> keeps them.
/// </remarks>
public static class ProgramArguments
{
    private const char Replaced = '\ufffd';

    /// <summary>Gives arguments their own bytes back.</summary>
    /// <param name="args">As Main has them.</param>
    /// <exception cref="IOException">The system does not tell them.</exception>
    public static string[] Restore(string[] args) =>
        OperatingSystem.IsLinux() && args.Any(arg => arg.Contains(Replaced, StringComparison.Ordinal))
            ? Read(File.ReadAllBytes("/proc/self/cmdline"), args.Length)
            : args;

    /// <summary>The last arguments of a command line: before them stand the program, and whatever runs it.</summary>
    /// <param name="line">Arguments, each with a zero behind it.</param>
    /// <param name="count">How many.</param>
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
