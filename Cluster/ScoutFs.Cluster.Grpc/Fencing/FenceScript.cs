using System;
using System.IO;

namespace ScoutFs.Cluster.Grpc.Fencing;

/// <summary>Finds scripts that Linux cannot execute because of how they were saved, before a fence depends on one.
/// </summary>
public static class FenceScript
{
    // The kernel reads this much of a file to find its interpreter.
    private const int HeadBytes = 256;

    /// <summary>Why the kernel would refuse to execute a fence program, as a message; null if no cause is known.
    /// </summary>
    public static string? FindFault(string path)
    {
        if (OperatingSystem.IsWindows())
            return null;
        Span<byte> head = stackalloc byte[HeadBytes];
        try
        {
            using var file = File.OpenHandle(path);
            head = head[..RandomAccess.Read(file, head, 0)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A binary may be executable without being readable.
            return null;
        }

        var line = head.IndexOf((byte)'\n') is >= 0 and var end ? head[..end] : head;
        string? fault = head switch
        {
            [0xef, 0xbb, 0xbf, ..] => "starts with a byte order mark (BOM)",
            [0xff, 0xfe, ..] or [0xfe, 0xff, ..] => "is saved as UTF-16",
            [(byte)'#', (byte)'!', ..] => line[^1] == '\r' ? "has Windows line endings (CRLF)" : null,
            _ => head.IsEmpty || head.Contains((byte)0) ? null : "does not start with a line such as #!/bin/sh",
        };
        return fault is null
            ? null
            : $"The fence program {path} {fault}, so Linux cannot execute it. Save it as UTF-8 without BOM, with LF "
                + "line endings and a #! line first.";
    }
}
