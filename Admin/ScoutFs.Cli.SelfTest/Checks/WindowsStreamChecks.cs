using System;
using System.Collections.Generic;
using System.IO;
using System.Text;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Alternate data streams as NTFS has them.</summary>
internal static class WindowsStreamChecks
{
    public static Check[] All =>
    [
        new("streams.file", OfFile),
        new("streams.directory", OfDirectory),
        new("streams.large", Large),
        new("streams.overwrite", Overwrite),
        new("streams.recreate", Recreate),
    ];

    private static void OfFile(CheckContext test)
    {
        var (main, one) = (test.Bytes(100), test.Bytes(60_000));
        OsFiles.Put(test.PathOf("f"), main);
        OsFiles.Put(test.PathOf("f:one"), one);
        OsFiles.Put(test.PathOf("f:two"), [2]);
        Expect.Succeeds(OsFiles.Rename(test.PathOf("f"), test.PathOf("g")), "rename");
        Expect.Contents(test.PathOf("g:ONE:$DATA"), one, "stream of a renamed file");
        Expect.Contents(test.PathOf("g::$DATA"), main, "unnamed stream");
        Expect.Names(StreamsOf(test.PathOf("g")), ["::$DATA 100", ":one:$DATA 60000", ":two:$DATA 1"], "streams");
        Expect.Succeeds(OsFiles.Delete(test.PathOf("g:one")), "delete of a stream");
        Expect.Missing(test.PathOf("g:one"), "open of a deleted stream");
        Expect.Contents(test.PathOf("g:two"), [2], "other stream");
        Expect.Listing(test.Root, ["g"], "listing");
    }

    private static void OfDirectory(CheckContext test)
    {
        string stream = test.PathOf("d:s");
        OsFiles.MakeDirectory(test.PathOf("d"));
        OsFiles.Put(stream, [1]);
        Expect.Contents(stream, [1], "stream of a directory");
        OsFiles.Put(stream, [2, 3]);
        Expect.Contents(stream, [2, 3], "overwritten stream of a directory");
        Expect.Succeeds(OsFiles.Delete(stream), "delete of a stream of a directory");
        Expect.Missing(stream, "open of the deleted stream");
        Expect.That(Directory.Exists(test.PathOf("d")), "deleting a stream deleted its directory");
    }

    private static void Large(CheckContext test)
    {
        const int LimitBytes = 65_534;
        byte[] bytes = test.Bytes(200_000);
        using var stream = OsFiles.Open(test.PathOf("f:s"), FileMode.CreateNew);
        RandomAccess.Write(stream, bytes.AsSpan(0, 60_000), 0);
        try
        {
            RandomAccess.Write(stream, bytes.AsSpan(60_000), 60_000);
        }
        catch (IOException)
        {
            Expect.Contents(stream, bytes.AsSpan(0, 60_000), "stream after a refused write");
            throw CheckStoppedException.Limit($"a stream holds at most {LimitBytes} bytes");
        }

        Expect.Contents(stream, bytes, "large stream");
    }

    private static void Overwrite(CheckContext test)
    {
        string path = test.PathOf("f:s");
        OsFiles.Put(path, [1]);
        OsFiles.Put(test.PathOf("f"), []);
        Expect.Missing(path, "open of a stream after its file was overwritten");

        OsFiles.Put(path, [1]);
        using (var stream = OsFiles.Open(path))
        {
            OsFiles.Put(test.PathOf("f"), []);
            _ = Win32.StandardOf(stream);
            Expect.NotOpened(
                OsFiles.TryOpen(path, FileMode.Open),
                "open of an open stream whose file was overwritten",
                Win32.AccessDenied,
                Win32.DeletePending);
        }

        Expect.Missing(path, "open of the stream after its last close");
    }

    private static void Recreate(CheckContext test)
    {
        string path = test.PathOf("f:s");
        OsFiles.Put(path, [1]);
        using var old = OsFiles.Open(path);
        Win32.PosixDelete(path);

        // Whether the name is free before the last close depends on the release of Windows.
        using var created = OsFiles.TryOpen(path, FileMode.CreateNew);
        if (created.IsInvalid)
        {
            Expect.Fails(succeeded: false, "create of a deleted stream", Win32.AccessDenied, Win32.DeletePending);
            old.Dispose();
            Expect.Missing(path, "open of the stream after its last close");
            return;
        }

        RandomAccess.Write(created, [2], 0);

        // The write may fail, but it must not reach the new stream.
        _ = Win32.WriteFile(old, [3, 3], 2, out _, 0);
        old.Dispose();
        Expect.Contents(path, [2], "new stream after a write through the handle of the deleted one");
    }

    // "name size" of each entry of FILE_STREAM_INFO.
    private static List<string> StreamsOf(string path)
    {
        const int StreamClass = 7;
        byte[] buffer = new byte[OsFiles.BlockBytes];
        using var file = OsFiles.Open(path, options: OpenOptions.ReadOnly);
        Expect.Succeeds(Win32.GetInformation(file, StreamClass, buffer, buffer.Length), "query of FileStreamInfo");
        var streams = new List<string>();
        for (int at = 0, next = -1; next != 0; at += next)
        {
            next = BitConverter.ToInt32(buffer, at);
            string name = Encoding.Unicode.GetString(buffer, at + 24, BitConverter.ToInt32(buffer, at + 4));
            streams.Add($"{name} {BitConverter.ToInt64(buffer, at + 8)}");
        }

        return streams;
    }
}
