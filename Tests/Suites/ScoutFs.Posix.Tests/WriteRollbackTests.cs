using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>The kernel's truncate after a failed asynchronous write, and the truncates that resemble it.</summary>
/// <remarks>The files are write-only, so their writes are direct, and no notice corrects the cached size.</remarks>
public abstract class WriteRollbackTests : ClusterFixture
{
    private static string Name => TestContext.CurrentContext.Test.Name;

    // The write fails before the kernel has sent a WRITE.
    [Test]
    public void AsyncWrite_FromABadAddress_DoesNotTruncate()
    {
        using OpenFile file = OpenWithAStaleSize();
        using var queue = new AsyncQueue();
        for (int attempt = 0; attempt < 2; attempt++)
        {
            queue.SubmitWrite(file, 5, address: 0, count: 4096).Ok();
            queue.Await().Is(Errno.EFAULT);
            Assert.That(Roots[1].Read(Name), Is.EqualTo("firstsecond"));
        }
    }

    [Test]
    public void AsyncWrite_ThatIsRefused_DoesNotTruncateAndCanBeRetried()
    {
        using OpenFile file = OpenWithAStaleSize();
        using var queue = new AsyncQueue();
        using var page = new PageBuffer(1);
        queue.SubmitWrite(file, 5, page).Ok();
        queue.Await().Is(Errno.ESTALE);
        Assert.That(Roots[1].Read(Name), Is.EqualTo("firstsecond"));
        queue.SubmitWrite(file, 5, page).Ok();
        queue.Await().Ok();
    }

    // A synchronous write has no rollback. It fails only if the daemon cannot identify it.
    [Test]
    public void Truncate_AfterASynchronousWrite_SucceedsOnlyIfItApplies([Values] bool writesAgain)
    {
        using OpenFile file = OpenWithAStaleSize();
        Assert.That(file.WriteAt(5, "s").Error, Is.EqualTo(MayTrace ? Errno.OK : Errno.ESTALE));
        if (writesAgain)
            file.WriteAt(0, "f").Ok();
        if (!MayTrace && !writesAgain)
        {
            file.Truncate(5).Is(Errno.ESTALE);
            Assert.That(Roots[1].Read(Name), Is.EqualTo("firstsecond"));
        }

        file.Truncate(5).Ok();
        Assert.That(Roots[1].Read(Name), Is.EqualTo("first"));
    }

    [Test]
    public void Truncate_ToTheStaleSize_AppliesAfterFstat()
    {
        using OpenFile file = OpenWithAStaleSize();
        if (!MayTrace)
        {
            file.Truncate(5).Is(Errno.ESTALE);
            _ = file.Stat();
        }

        file.Truncate(5).Ok();
        Assert.That(Roots[1].Read(Name), Is.EqualTo("first"));
    }

    [Test]
    public void Truncate_ToAnotherSize_Applies([Values(0, 4, 11)] int size)
    {
        using OpenFile file = OpenWithAStaleSize();
        file.Truncate(size).Ok();
        file.Truncate(size).Ok();
        Assert.That(Roots[1].Read(Name), Is.EqualTo("firstsecond"[..size]));
    }

    private OpenFile OpenWithAStaleSize()
    {
        Roots[1].Write(Name, "first");
        OpenFile file = Roots[0].Open(Name, O_WRONLY);
        using OpenFile other = Roots[1].Open(Name, O_WRONLY | O_APPEND);
        other.Write("second").Ok();
        return file;
    }
}

/// <summary>The daemon can identify the system calls.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class IdentifiedWriteRollbackTests : WriteRollbackTests;

/// <summary>The daemon may not trace the caller.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class UnidentifiedWriteRollbackTests : WriteRollbackTests
{
    private protected override bool MayTrace => false;
}
