using System;
using System.Buffers.Binary;
using System.IO;
using System.Linq;
using System.Text;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Cluster.Runtime.Fencing;

/// <summary>Finds out what a fence program needs to start, by reading it, before a fence depends on it.</summary>
public static class FenceProgramFile
{
    /// <summary>A program declares that it has a check mode by containing this text.</summary>
    public const string CheckMarker = "scoutfs-fence-check: 1";

    // The kernel reads this much of a script to find its interpreter.
    private const int ShebangBytes = 256;
    private const int HeadBytes = 4096;
    private const int MaxSearchBytes = 128 << 20;

    /// <summary>Whether PowerShell runs the program. On Linux, a script that names its interpreter and is executable
    /// runs like any other.</summary>
    public static bool IsPowerShell(string path) => path.EndsWith(".ps1", StringComparison.OrdinalIgnoreCase)
        && (OperatingSystem.IsWindows() || !ReadHead(path).AsSpan().StartsWith("#!"u8)
            || FindLinuxFault(path) is not null);

    /// <summary>Why a fence program could not start or must not be run, as a message; null if no cause is known.
    /// </summary>
    public static string? FindFault(string path)
    {
        string? fault;
        if (Directory.Exists(path))
            fault = "is a directory. Name a file.";
        else if (!File.Exists(path) || !File.Exists(TargetOf(path)))
            fault = "does not exist. Install it, or name another one.";
        else if (FindDistrust(path) is { } distrust)
            return distrust;
        else if (IsPowerShell(path))
            return PowerShellHost.FindFault(path);
        else
            fault = OperatingSystem.IsWindows() ? FindWindowsFault(path, ReadHead(path)) : FindLinuxFault(path);
        return fault is null ? null : $"The fence program {path} {fault}";
    }

    /// <summary>Why this host could not run a script that it has not installed yet; null if no cause is known.
    /// </summary>
    public static string? FindMissingInterpreter(string path, ReadOnlySpan<byte> script)
    {
        string text = Encoding.UTF8.GetString(script);
        if (OperatingSystem.IsWindows() || !text.StartsWith("#!", StringComparison.Ordinal))
            return PowerShellHost.FindHostFault(path);
        return FindInterpreterFault(text.Split('\n')[0][2..].TrimEnd('\r')) is { } fault
            ? $"The fence program {path} {fault}"
            : null;
    }

    /// <summary>Why a privileged process must not run a program, as a message; null if it may.</summary>
    internal static string? FindDistrust(string path, string role = "fence program")
    {
        try
        {
            TrustedPaths.RequireProgram(path, role);
            return null;
        }
        catch (UntrustedPathException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>Whether the program contains <see cref="CheckMarker"/>, in UTF-8 or UTF-16.</summary>
    internal static bool HasCheckMode(string path)
    {
        byte[] bytes = ReadHead(path, MaxSearchBytes);
        return new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode }
            .Any(encoding => bytes.AsSpan().IndexOf(encoding.GetBytes(CheckMarker)) >= 0);
    }

    /// <summary>Why CreateProcess would refuse a file, as the end of a sentence; null if no cause is known.</summary>
    internal static string? FindWindowsFault(string path, ReadOnlySpan<byte> head)
    {
        if (Path.GetExtension(path).ToLowerInvariant() is not (".cmd" or ".bat"))
        {
            return head.StartsWith("MZ"u8)
                ? null
                : "is not a Windows program. Use an .exe, .ps1, .cmd or .bat file.";
        }

        return head is [0xff, 0xfe, ..] or [0xfe, 0xff, ..]
            ? "is saved as UTF-16, so cmd.exe cannot execute it. Save it as UTF-8 without BOM."
            : head.IsEmpty ? "is empty." : null;
    }

    /// <summary>Finds a command in the absolute directories of PATH; null if there is none.</summary>
    internal static string? FindCommand(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin")
        .Split(Path.PathSeparator).Where(Path.IsPathFullyQualified).Select(folder => Path.Combine(folder, name))
        .FirstOrDefault(IsExecutable);

    /// <summary>Reads the start of a file; empty if it is not readable.</summary>
    public static byte[] ReadHead(string path, int maxBytes = HeadBytes)
    {
        try
        {
            using var file = File.OpenHandle(path);
            byte[] head = new byte[Math.Min(maxBytes, RandomAccess.GetLength(file))];
            return head[..RandomAccess.Read(file, head, 0)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or NotSupportedException)
        {
            return [];
        }
    }

    private static string? TargetOf(string path)
    {
        try
        {
            return File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        }
        catch (IOException)
        {
            // The links form a loop.
            return null;
        }
    }

    // access(2) also fails on a filesystem that is mounted with noexec.
    private static bool IsExecutable(string path) =>
        File.Exists(path) && (OperatingSystem.IsWindows() || Libc.Access(path, Libc.ExecuteAccess) == 0);

    private static string? FindLinuxFault(string path)
    {
        if (!IsExecutable(path))
        {
            return $"is not executable. Run \"chmod +x {path}\", and check that its filesystem is not mounted with "
                + "noexec.";
        }

        ReadOnlySpan<byte> head = ReadHead(path);
        if (head.StartsWith("\u007fELF"u8))
        {
            return LoaderOf(head) is { } loader && !File.Exists(loader)
                ? $"needs the loader {loader}, which does not exist. Build it for this host."
                : null;
        }

        // A binary may be executable without being readable.
        if (head.IsEmpty)
            return new FileInfo(TargetOf(path)!).Length == 0 ? "is empty." : null;
        head = head[..Math.Min(head.Length, ShebangBytes)];
        var line = head.IndexOf((byte)'\n') is >= 0 and var end ? head[..end] : head;
        string? fault = head switch
        {
            [0xef, 0xbb, 0xbf, ..] => "starts with a byte order mark (BOM)",
            [0xff, 0xfe, ..] or [0xfe, 0xff, ..] => "is saved as UTF-16",
            [(byte)'#', (byte)'!', ..] => line[^1] == '\r' ? "has Windows line endings (CRLF)" : null,
            _ => head.Contains((byte)0) ? null : "does not start with a line such as #!/bin/sh",
        };
        if (fault is not null)
        {
            return $"{fault}, so Linux cannot execute it. Save it as UTF-8 without BOM, with LF line endings and a #! "
                + "line first.";
        }

        return line.StartsWith("#!"u8) ? FindInterpreterFault(Encoding.UTF8.GetString(line[2..]))
            : HasOtherBinaryFormats() ? null
            : "is not a Linux program. Use a script or an ELF executable.";
    }

    // The kernel passes everything after the interpreter as one argument.
    private static string? FindInterpreterFault(string line)
    {
        string[] words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        if (words is not [var interpreter, .. var arguments] || !Path.IsPathFullyQualified(interpreter))
            return "has no absolute path after #!. Correct its first line.";
        string? missing = IsExecutable(interpreter) ? null : interpreter;
        if (missing is null && Path.GetFileName(interpreter) == "env")
        {
            string command = arguments is ["-S", var first, ..] ? first : string.Join(' ', arguments);
            if (command.Length > 0 && command[0] != '-' && !command.Contains('=') && FindCommand(command) is null)
                missing = command;
        }

        return missing is null
            ? null
            : $"needs the interpreter \"{missing}\", which is missing or not executable. Install it, or correct the #! "
                + "line.";
    }

    // The PT_INTERP segment of a 64-bit little-endian ELF file.
    private static string? LoaderOf(ReadOnlySpan<byte> head)
    {
        const int HeaderBytes = 64;
        const int SegmentBytes = 56;
        const uint Interpreter = 3;
        if (head.Length < HeaderBytes || head[4] != 2 || head[5] != 1)
            return null;
        var table = head[(int)Math.Min(BinaryPrimitives.ReadUInt64LittleEndian(head[32..]), (ulong)head.Length)..];
        int count = Math.Min(BinaryPrimitives.ReadUInt16LittleEndian(head[56..]), table.Length / SegmentBytes);
        for (; count > 0; count--, table = table[SegmentBytes..])
        {
            var text = head[(int)Math.Min(BinaryPrimitives.ReadUInt64LittleEndian(table[8..]), (ulong)head.Length)..];
            if (BinaryPrimitives.ReadUInt32LittleEndian(table) == Interpreter && text.IndexOf((byte)0) is > 0 and var n)
                return Encoding.UTF8.GetString(text[..n]);
        }

        return null;
    }

    // Besides the registered formats, binfmt_misc has the entries "register" and "status".
    private static bool HasOtherBinaryFormats()
    {
        const string Formats = "/proc/sys/fs/binfmt_misc";
        return Directory.Exists(Formats) && Directory.GetFileSystemEntries(Formats).Length > 2;
    }
}
