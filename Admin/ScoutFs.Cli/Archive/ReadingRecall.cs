using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Driver;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Archive;

/// <summary>Recalls a file for a user without access to the node's socket, by reading it. The OS checks the
/// permissions, and the request waits its turn like any other read.</summary>
internal static class ReadingRecall
{
    // Agents stage far more than the block that is read. The second pass finds what one of them has left offline.
    private static readonly int[] Strides = [16 << 20, 4096];

    /// <summary>Returns when the whole file is online.</summary>
    /// <exception cref="VolumeException">It cannot be read.</exception>
    public static async Task RunAsync(string path, CliConsole console, CancellationToken cancellationToken)
    {
        try
        {
            // A blocked read cannot be cancelled; it ends with the process.
            await Task.Run(() => Recall(path, console, cancellationToken), cancellationToken)
                .WaitAsync(cancellationToken);
        }
        catch (ArchiveCallException exception)
        {
            throw new VolumeException(
                CliErrors.ErrorOfNumber(exception.Errno),
                $"Cannot recall {NameText.Escape(path)}: {CliErrno.TextOf(exception.Errno)}.");
        }
    }

    private static void Recall(string path, CliConsole console, CancellationToken cancellationToken)
    {
        using var file = OperatingSystem.IsLinux()
            ? KernelCalls.Open(path, isWriting: false)
            : File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        if (!IsOffline(file))
            return;
        console.Note($"Waiting for the archive to recall {NameText.Escape(path)}.");
        Span<byte> first = stackalloc byte[1];
        foreach (int stride in Strides)
        {
            for (long offset = 0; RandomAccess.Read(file, first, offset) > 0; offset += stride)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (!IsOffline(file))
                    return;
            }
        }

        throw new VolumeException(
            FsError.Io, $"{NameText.Escape(path)} was released again during the recall. Repeat the command.");
    }

    private static bool IsOffline(SafeFileHandle file)
    {
        if (!OperatingSystem.IsLinux())
            return File.GetAttributes(file).HasFlag(FileAttributes.Offline);
        var state = default(ArchiveStatMore);
        _ = KernelCalls.Make(file, (uint)ArchiveRequest.StatMore, ref state);
        return state.OfflineBlocks > 0;
    }
}
