using System;
using System.IO;
using NUnit.Framework;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Streams, extended attributes, attributes, times and names, as NTFS has them.</summary>
internal sealed class DriveMetadataTests : DriveFixture
{
    private const string Path = @"\??\X:\f";
    private const long OldTime = 130_000_000_000_000_000;

    [Test]
    public void Stream_OfADirectory_OpensAndIsDeletedAsAFile()
    {
        Expect(Calls.CreateDirectory(@"X:\d"));
        Write(@"X:\d:s", "one");
        Write(@"X:\d:s", "two");
        Assert.That(Read(@"X:\d:s"), Is.EqualTo("two"));
        Expect(Calls.DeleteFile(@"X:\d:s"));
        Assert.That(TryOpen(@"X:\d:s", out _), Is.EqualTo(FileNotFound));
    }

    [Test]
    public void Stream_OpenWhileItsFileIsOverwritten_IsDeletePending()
    {
        Write(@"X:\f:s", "old");
        var stream = Open(@"X:\f:s");
        Write(@"X:\f", "text");
        Assert.That((Read(stream), Stat(stream).Size), Is.EqualTo(("old", 3L)));
        Assert.That(Kernel.Create(Path + ":s", new(), out _).Status, Is.EqualTo(STATUS_DELETE_PENDING));
        Expect(Calls.CloseHandle(stream));
        Assert.That(TryOpen(@"X:\f:s", out _), Is.EqualTo(FileNotFound));
    }

    [Test]
    public void Stream_DeletedAndCreatedAgain_IsSeparateFromOldHandles()
    {
        Write(@"X:\f:s", "old");
        var old = Open(@"X:\f:s", ReadWrite);
        var other = Open(@"X:\f:s");
        Expect(Calls.DeleteFile(@"X:\f:s"));
        Write(@"X:\f:s", "new");
        Expect(Calls.WriteFile(old, "O"u8, out _, 0));
        Assert.That((Read(other), Read(@"X:\f:s")), Is.EqualTo(("Old", "new")));
        Expect(Calls.CloseHandle(old), Calls.CloseHandle(other));
        Assert.That(Read(@"X:\f:s"), Is.EqualTo("new"));
    }

    [Test]
    public void NeededEa_UntilItIsRemoved_IsReportedAndKeepsIgnorantCallersOut(
        [Values(Disposition.Create, Disposition.Overwrite, Disposition.Open)] Disposition disposition)
    {
        if (disposition != Disposition.Create)
            Write(@"X:\f", "text");
        byte[] list = ExtendedAttributes.ToBytes([("Must", [1]), ("MAY", [2])]);
        list[4] = 0x80;
        var parameters = new CreateParameters { Access = ReadWrite, Disposition = disposition };
        bool setsLater = disposition == Disposition.Open;
        _ = Kernel.Create(Path, parameters with { ExtendedAttributes = setsLater ? null : list }, out var file);
        if (setsLater)
            Assert.That(Kernel.SetEa(file!, list).Status, Is.Zero);
        byte[] reply = new byte[100];
        Assert.That(Kernel.QueryEa(file!, null, isSingle: false, restarts: true, reply).Status, Is.Zero);
        Assert.That(
            ExtendedAttributes.Read(reply).ConvertAll(static ea => $"{ea.Name} {ea.IsNeeded}"),
            Is.EqualTo(new[] { "MUST True", "MAY False" }));

        var ignorant = new CreateParameters { Options = FILE_NO_EA_KNOWLEDGE };
        Assert.That(Kernel.Create(Path, ignorant, out _).Status, Is.EqualTo(STATUS_ACCESS_DENIED));
        Assert.That(Kernel.SetEa(file!, ExtendedAttributes.ToBytes([("MUST", [3])])).Status, Is.Zero);
        Assert.That(Kernel.Create(Path, ignorant, out var second).Status, Is.Zero);
        Expect(Calls.CloseHandle(file!), Calls.CloseHandle(second!));
    }

    [Test]
    public void WriteTime_SetToMinusOneThenMinusTwo_StopsAndResumes()
    {
        var file = Open(@"X:\f", ReadWrite, FileMode.CreateNew);
        Expect(Calls.SetFileTime(file, 0, 0, OldTime), Calls.CloseHandle(file));
        file = Open(@"X:\f", ReadWrite);
        Expect(Calls.SetFileTime(file, 0, 0, -1), Calls.WriteFile(file, "a"u8, out _));
        Assert.That(Stat(file).LastWriteTime, Is.EqualTo(OldTime));
        Expect(Calls.SetFileTime(file, 0, 0, -2), Calls.WriteFile(file, "b"u8, out _));
        Assert.That(Stat(file).LastWriteTime, Is.GreaterThan(OldTime));
        Expect(Calls.CloseHandle(file));
    }

    [Test]
    public void WriteTime_SetThenMinusTwo_FollowsLaterWrites()
    {
        var file = Open(@"X:\f", ReadWrite, FileMode.CreateNew);
        Expect(Calls.SetFileTime(file, 0, 0, OldTime), Calls.SetFileTime(file, 0, 0, -2));
        Expect(Calls.WriteFile(file, "a"u8, out _), Calls.CloseHandle(file));
        Assert.That(Stat(@"X:\f").LastWriteTime, Is.GreaterThan(OldTime));
    }

    [Test]
    public void TemporaryAttribute_OfAFile_IsKept()
    {
        const uint temporary = 0x100;
        Write(@"X:\f", "text");
        Expect(Calls.SetFileAttributes(@"X:\f", temporary));
        Assert.That(Stat(@"X:\f").Attributes, Is.EqualTo(temporary));
    }

    [Test]
    public void Names_ThatOnlyVerbatimPathsReach_AreListedAsWritten()
    {
        string[] names = ["n", "n.", "n ", "n..", "n\uf02e", "\ud800", "a\udc00b", "\udbff\ud800x"];
        for (int i = 0; i < names.Length; i++)
            Write(@"\\?\X:\" + names[i], new string('x', i + 1), FileMode.CreateNew);
        Assert.That(List(@"X:\*"), Is.EqualTo(names));
        Assert.That(
            Array.ConvertAll(names, name => Read(@"\\?\X:\" + name.ToUpperInvariant()).Length),
            Is.EqualTo(new[] { 1, 2, 3, 4, 5, 6, 7, 8 }));
    }
}
