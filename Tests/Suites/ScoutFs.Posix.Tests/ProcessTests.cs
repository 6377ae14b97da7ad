using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>What processes do with a filesystem besides files: run programs, stand somewhere, watch.</summary>
public sealed class ProcessTests : PosixTests
{
    [Test]
    public void Program_OnTheFilesystem_RunsAndCannotBeWrittenMeanwhile()
    {
        Dir.Write("cat", File.ReadAllBytes("/bin/cat"), 755);
        using Process program = Start("cat");
        program.StandardInput.WriteLine("hello");
        Assert.That(program.StandardOutput.ReadLine(), Is.EqualTo("hello"));
        Dir.TryOpen("cat", O_WRONLY).Is(ETXTBSY);
        Dir.Unlink("cat").Ok();
        program.StandardInput.WriteLine("still running");
        Assert.That(program.StandardOutput.ReadLine(), Is.EqualTo("still running"));
        program.StandardInput.Close();
        program.WaitForExit();
        Assert.That(program.ExitCode, Is.Zero);
    }

    [Test]
    public void Script_OnTheFilesystem_Runs()
    {
        Dir.Write("script", "#!/bin/sh\necho \"$0\" runs\n", 755);
        using Process program = Start("script");
        Assert.That(program.StandardOutput.ReadToEnd(), Does.EndWith("/script runs\n"));
        program.WaitForExit();
    }

    [Test]
    public unsafe void WorkingDirectory_ThatIsRenamed_KnowsItsNewName() => new Caller().Run(() =>
    {
        static string Here()
        {
            byte* path = stackalloc byte[4096];
            Errno error = Libc.Getcwd(path, 4096) == null ? Result.Last : OK;
            return error != OK
                ? error.ToString()
                : Encoding.Latin1.GetString(
                    System.Runtime.InteropServices.MemoryMarshal.CreateReadOnlySpanFromNullTerminated(path));
        }

        string above = Dir.FullPathOf("");
        using Folder inside = Dir.Make("old");
        Result.Of(Libc.Fchdir(inside.Number)).Ok();
        Assert.That(Here(), Is.EqualTo(above + "old"));
        Dir.Rename("old", "new").Ok();
        Assert.That(Here(), Is.EqualTo(above + "new"));
        Dir.Mkdir("deeper").Ok();
        Dir.Rename("new", "deeper/new").Ok();
        Assert.That(Here(), Is.EqualTo(above + "deeper/new"));
        Dir.Rmdir("deeper/new").Ok();
        Assert.That(Here(), Is.EqualTo("ENOENT"));
        Result.Of(Libc.Fchdir(Dir.Number)).Ok();
    });

    [Test]
    public unsafe void Watch_OnAFolder_SeesChangesInOrder()
    {
        const uint Modify = 2, Attributes = 4, MovedFrom = 0x40, MovedTo = 0x80, Create = 0x100, Delete = 0x200;
        const uint Folder = 0x40000000;
        using OpenFile watches = OpenFile.Own(Result.Of(Libc.InotifyInit1((int)O_NONBLOCK)).Ok());
        Result.Of(Libc.InotifyAddWatch(
            watches.Number, Dir.PathOf("."), Modify | Attributes | MovedFrom | MovedTo | Create | Delete)).Ok();
        Dir.Write("file", "text");
        Dir.Chmod("file", 600).Ok();
        Dir.Rename("file", "moved").Ok();
        Dir.Mkdir("folder").Ok();
        Dir.Unlink("moved").Ok();
        Dir.Rmdir("folder").Ok();

        byte[] events = new byte[4096];
        int size = (int)watches.Read(events).Ok();
        var seen = new System.Collections.Generic.List<(uint, string)>();
        for (int at = 0; at < size;)
        {
            int nameBytes = BitConverter.ToInt32(events, at + 12);
            string name = Encoding.Latin1.GetString(events, at + 16, nameBytes).TrimEnd('\0');
            seen.Add((BitConverter.ToUInt32(events, at + 4), name));
            at += 16 + nameBytes;
        }

        // The last change of a file's links may be told as one of its attributes, too.
        Assert.That(seen.Where(one => one != (Attributes, "moved")), Is.EqualTo(new[]
        {
            (Create, "file"), (Modify, "file"), (Attributes, "file"), (MovedFrom, "file"), (MovedTo, "moved"),
            (Create | Folder, "folder"), (Delete, "moved"), (Delete | Folder, "folder"),
        }));
    }

    private Process Start(string name) => Process.Start(new ProcessStartInfo(Dir.FullPathOf(name))
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;
}
