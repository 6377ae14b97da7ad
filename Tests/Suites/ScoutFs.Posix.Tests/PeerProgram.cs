using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Text;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// The other process: it makes the system calls that a <see cref="Peer"/> asks for. A call is a line of words with tabs
/// between them, the answer a line with value, error and text.
/// </summary>
internal static class PeerProgram
{
    /// <summary>Argument that makes the test program this one.</summary>
    public const string Verb = "peer";

    private static readonly Dictionary<string, OpenFile> Files = [];
    private static readonly Dictionary<string, Mapping> Mappings = [];

    /// <summary>Answers until its input ends.</summary>
    public static int Serve()
    {
        using var input = new StreamReader(Console.OpenStandardInput(), Encoding.Latin1);
        using var output = new StreamWriter(Console.OpenStandardOutput(), Encoding.Latin1) { AutoFlush = true };
        while (input.ReadLine() is { } line)
        {
            string text = "";
            Result result = Call(line.Split('\t'), ref text);
            output.WriteLine($"{result.Value}\t{(int)result.Error}\t{text}");
        }

        return 0;
    }

    private static Result Call(string[] words, ref string text)
    {
        long Number(int index) => long.Parse(words[index], CultureInfo.InvariantCulture);
        OpenFile File() => Files[words[1]];
        switch (words[0])
        {
            case "open":
                Files[words[1]] = OpenFile.At(-100, words[2], (OpenFlags)Number(3), 644);
                return default;
            case "close":
                Files.Remove(words[1], out OpenFile? closed);
                closed!.Dispose();
                return default;
            case "flock":
                return File().Flock((int)Number(2));
            case "lock":
                return File().LockRange((short)Number(2), Number(3), Number(4), words[5] == "waits");
            case "ofd":
                return File().LockOpenFile((short)Number(2), Number(3), Number(4));
            case "getlk":
                var found = File().FindConflict((short)Number(2), Number(3), Number(4), words[5] == "ofd");
                text = found.Type == Locking.None ? "" : $"{found.Type} {found.Start} {found.Count}";
                return default;
            case "read":
                return Read(File(), Number(2), (int)Number(3), out text);
            case "write":
                return Write(File(), Number(2), words[3]);
            case "submit":
                return Submit(File(), Number(2), words[3]);
            case "append":
                for (long i = 0; i < Number(2); i++)
                    File().Write($"{words[3]} {i:D6}\n").Ok();
                return default;
            case "truncate":
                return File().Truncate(Number(2));
            case "sync":
                return File().Sync();
            case "copy":
                return File().CopyTo(Files[words[2]], 0, 0, Number(3));
            case "splice":
                return SpliceToPipe(File(), (nuint)Number(2));
            case "release":
                return File().Release(Number(2), Number(3), Number(4));
            case "stage":
                return File().Stage(Number(2), Encoding.Latin1.GetBytes(words[3]), Number(4));
            case "move":
                return File().MoveBlocks(Files[words[2]].Number, Number(3), Number(4), Number(5));
            case "map":
                Mappings[words[1]] = Mapping.Of(File(), Number(2));
                return default;
            case "store":
                return Mappings[words[1]].Write(Number(2), words[3]);
            case "load":
                text = Mappings[words[1]].TextAt(Number(2), (int)Number(3));
                return default;
            case "msync":
                return Mappings[words[1]].Sync();
            case "unmap":
                Mappings.Remove(words[1], out Mapping? unmapped);
                unmapped!.Dispose();
                return default;
            case "names":
                text = ChangeNames(words[1], new RandomRun((int)Number(2), (int)Number(3)));
                return default;
            case "touch":
                return TouchMemory(File(), Number(2));
            default:
                throw new ArgumentException($"There is no call {words[0]}.", nameof(words));
        }
    }

    private static Result Read(OpenFile file, long offset, int count, out string text)
    {
        // Pages, for files that are open with O_DIRECT.
        using var buffer = new PageBuffer(count);
        Result result = file.ReadAt(offset, buffer.Bytes);
        text = Encoding.Latin1.GetString(buffer.Bytes[..(int)Math.Max(result.Value, 0)]);
        return result;
    }

    private static Result Write(OpenFile file, long offset, string text)
    {
        using var buffer = new PageBuffer(text.Length);
        _ = Encoding.Latin1.GetBytes(text, buffer.Bytes);
        return file.WriteAt(offset, buffer.Bytes);
    }

    private static Result Submit(OpenFile file, long offset, string text)
    {
        using var queue = new AsyncQueue();
        using var buffer = new PageBuffer(text.Length);
        _ = Encoding.Latin1.GetBytes(text, buffer.Bytes);
        queue.SubmitWrite(file, offset, buffer).Ok();
        return queue.Await();
    }

    private static unsafe Result SpliceToPipe(OpenFile file, nuint count)
    {
        int* ends = stackalloc int[2];
        Result.Of(Libc.Pipe2(ends, 0)).Ok();
        using var reader = OpenFile.Own(ends[0]);
        using var writer = OpenFile.Own(ends[1]);
        return Result.Of(Libc.Splice(file.Number, null, writer.Number, null, count, 0));
    }

    /// <summary>Runs a <see cref="NamespaceMachine"/>; returns what went wrong.</summary>
    private static string ChangeNames(string path, RandomRun run)
    {
        try
        {
            using Folder folder = Folder.At(path);
            NamespaceMachine.Run(folder, run.Draw(), run.Operations);
            return "";
        }
        catch (NUnit.Framework.AssertionException e)
        {
            return e.Message.ReplaceLineEndings(" ");
        }
    }

    /// <summary>Reads a byte of the mapped file as any program does; a signal for it ends the process.</summary>
    private static unsafe Result TouchMemory(OpenFile file, long offset)
    {
        const int SigBus = 7, CoreSize = 4, ProtRead = 1, MapShared = 1;
        ulong* none = stackalloc ulong[2];
        (none[0], none[1]) = (0, 0);
        _ = Libc.Setrlimit(CoreSize, none);
        // The runtime would make an exception of it.
        _ = Libc.Signal(SigBus, 0);
        nint address = Libc.Mmap(0, (nuint)offset + 1, ProtRead, MapShared, file.Number, 0);
        return new Result(System.Threading.Volatile.Read(ref *(byte*)(address + offset)), Errno.OK);
    }
}
