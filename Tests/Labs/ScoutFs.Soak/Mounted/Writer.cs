using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Testing.FileScripts;

namespace ScoutFs.Soak.Mounted;

/// <summary>The program's own writers: processes that can be killed, and keep ledgers of what was synced.</summary>
internal static partial class Writer
{
    /// <summary>First argument of a process that writes.</summary>
    public const string Verb = "write";

    private const int StreamWriteBytes = 1 << 20;
    private const long StreamSyncBytes = 32 << 20;

    /// <summary>Writes until it is killed, or a stream is complete.</summary>
    /// <param name="arguments">"files" DIRECTORY LEDGER SEED WRITERS, or "stream" FILE LEDGER SEED LENGTH.</param>
    /// <returns>The exit code.</returns>
    public static int Run(string[] arguments)
    {
        ulong seed = ulong.Parse(arguments[3], CultureInfo.InvariantCulture);
        long number = long.Parse(arguments[4], CultureInfo.InvariantCulture);
        try
        {
            if (arguments[0] == "stream")
                Stream(arguments[1], arguments[2], seed, number);
            else
                WriteFiles(arguments[1], arguments[2], seed, (int)number);
            return 0;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Console.WriteLine(exception);
            return 1;
        }
    }

    private static void WriteFiles(string directory, string ledger, ulong seed, int countWriters)
    {
        var failures = new List<Exception>();
        var threads = new Thread[countWriters];
        for (int i = 0; i < countWriters; i++)
        {
            int nr = i;
            threads[i] = new Thread(() =>
            {
                try
                {
                    WriteFiles($"{directory}/{nr}", $"{ledger}.{nr}", seed + (ulong)nr);
                }
                catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
                {
                    lock (failures)
                        failures.Add(exception);
                }
            });
            threads[i].Start();
        }

        foreach (var thread in threads)
            thread.Join();
        throw new IOException("All writers failed.", failures[0]);
    }

    private static void WriteFiles(string directory, string ledgerPath, ulong seed)
    {
        using var ledger = new Ledger(ledgerPath);
        var script = new FileScript(seed);
        byte[] buffer = new byte[1 << 17];
        while (true)
        {
            var step = script.Peek();
            ledger.Begun = script.Count + 1;
            Do(directory, step, buffer);
            script.Advance();
            if (step.Act == FileAct.Sync)
                ledger.Safe = script.Count;
        }
    }

    private static void Do(string directory, FileStep step, byte[] buffer)
    {
        string path = Path.Combine(directory, step.Name);
        switch (step.Act)
        {
            case FileAct.Rename:
                File.Move(path, Path.Combine(directory, step.NewName), overwrite: true);
                return;
            case FileAct.Delete:
                File.Delete(path);
                return;
        }

        var mode = step.Act == FileAct.Create ? FileMode.Create : FileMode.Open;
        using var file = File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite);
        switch (step.Act)
        {
            case FileAct.Append:
                var bytes = buffer.AsSpan(0, step.LengthBytes);
                Pattern.Fill(bytes, step.Seed, 0);
                RandomAccess.Write(file, bytes, RandomAccess.GetLength(file));
                break;
            case FileAct.Truncate:
                RandomAccess.SetLength(file, step.LengthBytes);
                break;
            case FileAct.Sync:
                Sync(file);
                break;
        }
    }

    // RandomAccess.FlushToDisk and FileStream.Flush(true) ignore some errors of fsync.
    private static void Sync(SafeFileHandle file)
    {
        if (Fsync(file) != 0)
            throw new IOException($"fsync: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Fsync(SafeFileHandle file);

    // Goes on where the file ends.
    private static void Stream(string path, string ledgerPath, ulong seed, long lengthBytes)
    {
        using var ledger = new Ledger(ledgerPath);
        using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read);
        byte[] buffer = new byte[StreamWriteBytes];
        long offset = RandomAccess.GetLength(file);
        while (offset < lengthBytes)
        {
            // Up to the next full write, so that what was interrupted in the middle of one goes on as before.
            int length = (int)Math.Min(StreamWriteBytes - (offset % StreamWriteBytes), lengthBytes - offset);
            Pattern.Fill(buffer.AsSpan(0, length), seed, offset);
            ledger.Begun = offset + length;
            RandomAccess.Write(file, buffer.AsSpan(0, length), offset);
            offset += length;
            if (offset % StreamSyncBytes != 0 && offset != lengthBytes)
                continue;
            Sync(file);
            ledger.Safe = offset;
        }
    }
}
