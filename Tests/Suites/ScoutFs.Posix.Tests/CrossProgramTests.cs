using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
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

            // Such a descriptor could change the file through a mapping.
            There.TryOpen("running", O_RDWR).Is(ETXTBSY);

            using OpenFile file = There.Open("running", O_WRONLY);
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
    public void Program_ThatLosesItsExecutePermission_CannotBeChanged()
    {
        There.Write(Name, File.ReadAllBytes("/bin/sleep"), 755);

        // The writer then knows that no other node runs Windows or a program.
        for (int round = 0; round < 3; round++)
            There.Write("plain", "text");
        using Process running = Process.Start(Here.FullPathOf(Name), "60");
        try
        {
            Here.Chmod(Name, 644).Ok();
            There.TryOpen(Name, O_WRONLY | O_TRUNC).Is(ETXTBSY);
            There.TryOpen(Name, O_RDWR).Is(ETXTBSY);
            There.Write("plain", "other");
        }
        finally
        {
            running.Kill();
            running.WaitForExit();
        }

        There.Write(Name, "text");
    }

    [Test]
    public void Program_ThatAnotherNodeCanMap_DoesNotStart()
    {
        Here.Write(Name, File.ReadAllBytes("/bin/true"), 755);
        using OpenFile writer = There.Open(Name, O_RDWR);
        var failure = Assert.Throws<Win32Exception>(() => Process.Start(Here.FullPathOf(Name)));
        Assert.That((Errno)failure!.NativeErrorCode, Is.EqualTo(ETXTBSY));
    }

    [Test]
    public void Program_ThatIsPartlyOffline_CanBeStagedByAnotherNodeWhileItRuns()
    {
        const int Tail = 1 << 20;
        There.Write(Name, [.. File.ReadAllBytes("/bin/sleep").Concat(new byte[2 * Tail]).Take(2 * Tail)], 755);
        using (OpenFile agent = There.Open(Name, O_WRONLY))
            agent.Release(Tail, Tail, agent.StatMore().Version).Ok();
        using Process running = Process.Start(Here.FullPathOf(Name), "60");
        try
        {
            using OpenFile agent = There.Open(Name, O_RDWR);
            agent.Stage(Tail, new byte[Tail], agent.StatMore().Version).Ok();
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
