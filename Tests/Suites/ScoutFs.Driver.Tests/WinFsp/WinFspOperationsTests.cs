using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Metadata;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Opening, creating, attributes, times and the volume itself.</summary>
internal sealed class WinFspOperationsTests : WinFspFixture
{
    // 2020-01-01, as Windows counts.
    private const ulong Time = 132_223_104_000_000_000;

    [Test]
    public async Task Create_WithEverything_IsDescribedAsItIsReadLater([Values] bool hasDefaultAcl)
    {
        if (hasDefaultAcl)
        {
            byte[] acl = TestAcl.Of(0x1e8);
            _ = await Fs.SetXattrAsync(Root, PosixAcl.DefaultName.ToArray(), acl, XattrMode.Any, None);
        }

        byte[] list = [0, 0, 0, 0, 0, 1, 2, 0, (byte)'E', 0, 1, 2];
        var (status, made) = await TryCreateAsync(
            @"\a", attributes: WindowsAttributes.Hidden, extendedAttributes: list);
        Assert.That(status, Is.EqualTo(NtStatus.Success));
        var (_, told) = await Windows.Opener.GetSecurityByNameAsync(@"\a", wantsDescriptor: true, None);
        var facts = await FactsAsync(made.File);

        // Nothing is known from before.
        Initialize(new WinFspOptions { MountPoint = "X:" });
        var (_, read) = await Windows.Opener.GetSecurityByNameAsync(@"\a", wantsDescriptor: true, None);
        Assert.That(facts, Is.EqualTo(await FactsAsync(@"\a")));
        Assert.That(told.Descriptor, Is.EqualTo(read.Descriptor));
        Assert.That(facts.EaBytes, Is.EqualTo(8));
    }

    [Test]
    public async Task Root_OfAVolume_IsADirectory()
    {
        var (status, facts) = await Windows.Opener.GetSecurityByNameAsync(@"\", wantsDescriptor: true, None);
        Assert.That((status, facts.Attributes), Is.EqualTo((NtStatus.Success, WindowsAttributes.Directory)));
        Assert.That(facts.Descriptor, Is.Not.Empty);
        var root = await OpenAsync(@"\", options: OpenOptions.IsDirectory);
        Assert.That((await FactsAsync(root)).Ino, Is.EqualTo(Root));
        await CloseAsync(root);
    }

    [Test]
    public async Task File_ThatIsCreated_HasWhatWasAskedFor()
    {
        var before = Fs.Now;
        var file = await MakeAsync(@"\f", attributes: WindowsAttributes.Hidden);
        var facts = await FactsAsync(file);
        Assert.That(facts.Attributes, Is.EqualTo(WindowsAttributes.Hidden | WindowsAttributes.Archive));
        Assert.That((facts.SizeBytes, facts.Links), Is.EqualTo((0UL, 1U)));
        Assert.That(facts.CreationTime, Is.GreaterThanOrEqualTo(FileTimes.Of(before)));
        var item = await InodeAsync(file.Ino);
        Assert.That((item.Uid.Value, item.Gid.Value), Is.EqualTo((1001U, 1002U)));
        Assert.That(item.Mode.Value, Is.EqualTo(FileMode.Regular | 0x1a4));
        await CloseAsync(file);
    }

    [Test]
    public async Task Open_OfTheWrongKind_IsRefused()
    {
        await MakeClosedAsync(@"\d", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\f");
        Assert.That(
            (await TryOpenAsync(@"\f", options: OpenOptions.IsDirectory)).Status,
            Is.EqualTo(NtStatus.NotADirectory));
        Assert.That(
            (await TryOpenAsync(@"\d", options: OpenOptions.IsNoDirectory)).Status,
            Is.EqualTo(NtStatus.FileIsADirectory));
        Assert.That((await TryOpenAsync(@"\g")).Status, Is.EqualTo(NtStatus.ObjectNameNotFound));

        // Nothing is in use afterwards: what is removed goes.
        ulong ino = (await FactsAsync(@"\f")).Ino;
        Assert.That(await DeleteAsync(@"\f"), Is.EqualTo(NtStatus.Success));
        await DrainAsync();
        Assert.That((await Fs.GetAttributesAsync(ino, None)).Error, Is.EqualTo(FsError.NotFound));
    }

    [Test]
    public async Task Overwriting_AFile_LeavesItsNumberAndNothingElse()
    {
        var file = await MakeAsync(@"\f", attributes: WindowsAttributes.System);
        _ = await Windows.Contents.WriteAsync(file, 0, Random(9000), WriteMode.None, None);
        await SetXattrAsync(file.Ino, "user.NOTE", "x");
        await SetXattrAsync(file.Ino, "user.DosStream.s:$DATA", "y\0");
        var (status, facts) = await Windows.Overwriter.OverwriteAsync(
            file, WindowsAttributes.Hidden, false, default, None);
        Assert.That(status, Is.EqualTo(NtStatus.Success));
        const WindowsAttributes hiddenArchive = WindowsAttributes.Hidden | WindowsAttributes.Archive;
        Assert.That((facts.SizeBytes, facts.EaBytes), Is.EqualTo((0UL, 0U)));
        Assert.That(facts.Attributes, Is.EqualTo(hiddenArchive | WindowsAttributes.System));
        Assert.That((await Windows.Streams.ListStreamsAsync(file, None)).Value, Has.Count.EqualTo(1));
        (_, facts) = await Windows.Overwriter.OverwriteAsync(file, WindowsAttributes.Hidden, true, default, None);
        Assert.That(facts.Attributes, Is.EqualTo(hiddenArchive));
        await CloseAsync(file);

        // Programs that ask for a file or directory, whichever it is, get here.
        var directory = await MakeAsync(@"\d", OpenOptions.IsDirectory);
        Assert.That(
            (await Windows.Overwriter.OverwriteAsync(directory, 0, true, default, None)).Status,
            Is.EqualTo(NtStatus.FileIsADirectory));
        await CloseAsync(directory);
    }

    [Test]
    public async Task Attributes_ThatAreSet_StayAndReachLinux()
    {
        var file = await MakeAsync(@"\f");
        var set = WindowsAttributes.ReadOnly | WindowsAttributes.Hidden;
        var (_, facts) = await Windows.Attributes.SetBasicAsync(file, set | WindowsAttributes.Sparse, default, None);
        Assert.That(facts.Attributes, Is.EqualTo(set));
        Assert.That((await InodeAsync(file.Ino)).Mode.Value & 0x1ff, Is.EqualTo(0x1a4), "the mode is another matter");
        (_, facts) = await Windows.Attributes.SetBasicAsync(file, 0, default, None);
        Assert.That(facts.Attributes, Is.EqualTo(WindowsAttributes.Normal));
        (_, facts) = await Windows.Attributes.SetBasicAsync(file, WindowsAttributes.Unchanged, default, None);
        Assert.That(facts.Attributes, Is.EqualTo(WindowsAttributes.Normal));
        await CloseAsync(file);
    }

    [Test]
    public async Task Times_ThatAreSet_Stay()
    {
        var file = await MakeAsync(@"\f");
        var times = new NewTimes(Time, Time + 1, Time + 2, Time + 3);
        var (_, facts) = await Windows.Attributes.SetBasicAsync(file, WindowsAttributes.Unchanged, times, None);
        Assert.That(
            (facts.CreationTime, facts.AccessTime, facts.WriteTime, facts.ChangeTime),
            Is.EqualTo((Time, Time + 1, Time + 2, Time + 3)));
        Assert.That((await InodeAsync(file.Ino)).Mtime.Sec.Value, Is.EqualTo(1_577_836_800));

        // Also when the program writes afterwards, as copies do that set times early.
        _ = await Windows.Contents.WriteAsync(file, 0, Random(10), WriteMode.None, None);
        await CloseAsync(file);
        Assert.That((await FactsAsync(@"\f")).WriteTime, Is.EqualTo(Time + 2));
    }

    [Test]
    public async Task Time_ThatIsTheSameForWindows_KeepsItsLastDigits()
    {
        ulong ino = await CreateAsync("f");
        var exact = new Timespec { Sec = 1000, Nsec = 123_456_789 };
        _ = await Fs.SetAttributesAsync(ino, new AttributeChanges { Mtime = exact }, None);
        var file = await OpenAsync(@"\f");
        var facts = await FactsAsync(file);
        _ = await Windows.Attributes.SetBasicAsync(
            file, WindowsAttributes.Unchanged, new NewTimes(0, 0, facts.WriteTime, 0), None);
        await CloseAsync(file);
        Assert.That((await InodeAsync(ino)).Mtime.Nsec.Value, Is.EqualTo(123_456_789));
    }

    [TestCase(long.MinValue, 1UL)]
    [TestCase(-11_644_473_600, 1UL)]
    [TestCase(0, 116_444_736_000_000_000UL)]
    [TestCase(long.MaxValue, (ulong)long.MaxValue)]
    public void Time_OfAnyYear_HasOneOfWindows(long seconds, ulong time) =>
        Assert.That(FileTimes.Of(new Timespec { Sec = seconds }), Is.EqualTo(time));

    [Test]
    public async Task File_ThatIsMade_KeepsItsAttributesWhereSambaLooks()
    {
        var file = await MakeAsync(@"\f");
        ulong creation = (await FactsAsync(file)).CreationTime;
        Assert.That(await StoredAsync(file.Ino), Is.EqualTo(new DosAttributes(WindowsAttributes.Archive, creation)));
        await CloseAsync(file);
    }

    [Test]
    public async Task File_OfLinux_KeepsItsCreationWhereSambaLooksOnceItsTimeIsSet()
    {
        ulong ino = await CreateAsync("f");
        var file = await OpenAsync(@"\f");
        ulong creation = (await FactsAsync(file)).CreationTime;
        _ = await Windows.Attributes.SetBasicAsync(
            file, WindowsAttributes.Unchanged, new NewTimes(0, 0, 1000, 0), None);
        Assert.That(await StoredAsync(ino), Is.EqualTo(new DosAttributes(WindowsAttributes.Archive, creation)));
        await CloseAsync(file);
    }

    [Test]
    public async Task File_OfLinuxThatIsWritten_IsToBeArchivedForSamba()
    {
        ulong ino = await CreateAsync("f");
        var file = await OpenAsync(@"\f");
        await CloseAsync(file, CleanupTasks.SetArchive);
        Assert.That((await StoredAsync(ino)).Attributes, Is.EqualTo(WindowsAttributes.Archive));
    }

    [Test]
    public async Task Creation_ThatSambaHasSet_IsReplacedByThatOfTheInode()
    {
        ulong ino = await CreateAsync("f");
        ulong creation = FileTimes.Of((await InodeAsync(ino)).Crtime);
        byte[] ofSamba = new DosAttributes(WindowsAttributes.Archive, 1000).ToValue(isDirectory: false);
        _ = await TrySetXattrAsync(ino, "user.DOSATTRIB", ofSamba);
        var file = await OpenAsync(@"\f");
        Assert.That((await FactsAsync(file)).CreationTime, Is.EqualTo(1000UL));
        _ = await Windows.Attributes.SetBasicAsync(
            file, WindowsAttributes.Unchanged, new NewTimes(creation, 0, 0, 0), None);
        Assert.That((await FactsAsync(file)).CreationTime, Is.EqualTo(creation));
        await CloseAsync(file);
    }

    [Test]
    public async Task DotFile_OfLinux_IsHiddenUntilAProgramSaysOtherwise()
    {
        _ = await CreateAsync(".profile");
        const WindowsAttributes archive = WindowsAttributes.Archive;
        Assert.That((await FactsAsync(@"\.profile")).Attributes, Is.EqualTo(archive | WindowsAttributes.Hidden));
        var file = await OpenAsync(@"\.profile");
        var (_, facts) = await Windows.Attributes.SetBasicAsync(file, archive, default, None);
        Assert.That(facts.Attributes, Is.EqualTo(archive));
        await CloseAsync(file);

        // A program that creates one wants to overwrite it later, which the system refuses for hidden files.
        await MakeClosedAsync(@"\.config");
        Assert.That((await FactsAsync(@"\.config")).Attributes, Is.EqualTo(archive));
    }

    [Test]
    public async Task File_ThatNobodyMayWrite_IsReadOnly()
    {
        _ = await CreateAsync("f", mode: FileMode.Regular | 0x124);
        Assert.That((await FactsAsync(@"\f")).Attributes.HasFlag(WindowsAttributes.ReadOnly), Is.True);
    }

    [Test]
    public async Task Label_OfAVolume_IsSetForAllNodes()
    {
        var (status, volume) = await Windows.Volume.GetVolumeAsync(None);
        Assert.That((status, volume.Label), Is.EqualTo((NtStatus.Success, "ScoutFS")));
        Assert.That(volume.FreeBytes, Is.GreaterThan(0UL).And.LessThanOrEqualTo(volume.TotalBytes));
        Assert.That((await Windows.Volume.SetLabelAsync("Archive ü", None)).Value.Label, Is.EqualTo("Archive ü"));
        Initialize(new WinFspOptions { MountPoint = "Y:" });
        Assert.That((await Windows.Volume.GetVolumeAsync(None)).Value.Label, Is.EqualTo("Archive ü"));
        Assert.That((await Windows.Volume.SetLabelAsync("", None)).Value.Label, Is.EqualTo("ScoutFS"));
    }

    [Test]
    public async Task File_ThatTheSystemNeverClosed_IsFreedAtTheEnd()
    {
        var file = await MakeAsync(@"\f");
        await UnlinkAsync("f");
        await DrainAsync();
        Assert.That((await Fs.GetAttributesAsync(file.Ino, None)).Error, Is.EqualTo(FsError.None));
        Windows.Dispose();
        await DrainAsync();
        Assert.That((await Fs.GetAttributesAsync(file.Ino, None)).Error, Is.EqualTo(FsError.NotFound));
    }

#if !DEBUG
    // Of what the JIT optimizes: unoptimized async methods are objects.
    [Test]
    [NonParallelizable]
    public async Task Question_ThatNeedsMemoryOnly_AllocatesNothing()
    {
        await MakeClosedAsync(@"\d", OpenOptions.IsDirectory);
        _ = await CreateAsync("f", (await FactsAsync(@"\d")).Ino);
        long bytes = await Allocations.MeasureAsync(5, async () =>
        {
            for (int i = 0; i < 1000; i++)
                _ = await Windows.Opener.GetSecurityByNameAsync(@"\d\f", wantsDescriptor: false, None);
        });
        Assert.That(bytes, Is.Zero);
    }
#endif

    private async Task<DosAttributes> StoredAsync(ulong ino)
    {
        var (error, value) = await Fs.GetXattrAsync(ino, DosAttributes.XattrName.ToArray(), None);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(DosAttributes.TryRead(value, out var attributes), Is.True);
        return attributes;
    }
}
