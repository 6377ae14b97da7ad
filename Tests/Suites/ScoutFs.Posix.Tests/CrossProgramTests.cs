using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Programs that one node runs while another writes them.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class CrossProgramTests : ClusterFixture
{
    private static string Name => TestContext.CurrentContext.Test.Name;

    private Folder Here => Roots[0];

    private Folder There => Roots[1];

    [Test]
    public void Program_ThatRunsOnAnotherNode_CannotBeChanged()
    {
        byte[] program = File.ReadAllBytes("/bin/sleep");
        There.Write("running", program, 755);
        There.Write("next", program, 755);
        using Process running = Process.Start(Here.FullPathOf("running"), "60");
        try
        {
            Here.TryOpen("running", O_WRONLY).Is(ETXTBSY);
            There.TryOpen("running", O_WRONLY | O_TRUNC).Is(ETXTBSY);
            There.Truncate("running", 1).Is(ETXTBSY);

            // An archive agent opens a file for writing to stage it.
            using OpenFile file = There.Open("running", O_RDWR);
            file.WriteAt(0, "text").Is(ETXTBSY);
            file.Fallocate(Allocation.PunchHole, 0, 4096).Is(ETXTBSY);
            Assert.That(There.ReadBytes("running"), Is.EqualTo(program));
            There.Rename("next", "running").Ok();
        }
        finally
        {
            running.Kill();
            running.WaitForExit();
        }
    }

    [Test]
    public void Program_ThatAnotherNodeWrites_DoesNotStart([Values] bool isNew)
    {
        if (!isNew)
            Here.Write(Name, "", 755);
        using OpenFile writer = There.Open(Name, O_WRONLY | O_CREAT | O_TRUNC, 755);
        var failure = Assert.Throws<Win32Exception>(() => Process.Start(Here.FullPathOf(Name)));
        Assert.That((Errno)failure!.NativeErrorCode, Is.EqualTo(ETXTBSY));
    }

    // The daemon learns of a close or an exit only after the call has returned.
    [Test]
    public void Program_WrittenAndRunByTurns_IsNeverBusy()
    {
        byte[] program = File.ReadAllBytes("/bin/true");
        for (int round = 0; round < TestSize.Of(10, 200); round++)
        {
            There.Write(Name, program, 755);
            using Process running = Process.Start(Here.FullPathOf(Name));
            running.WaitForExit();
            Assert.That(running.ExitCode, Is.Zero);
        }
    }
}
