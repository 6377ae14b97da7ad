using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>An open reuses the lookup of the access check before it, but never one that is stale.</summary>
internal sealed class RepeatedLookupTests : WinFspFixture
{
    [Test]
    public async Task Open_AfterTheAccessCheck_SearchesNoItemsAsync()
    {
        await CheckNewFileAsync();

        // The counter is the whole mount's, and its background work looks items up now and then.
        long fewest = long.MaxValue;
        for (int attempt = 0; attempt < 100 && fewest > 0; attempt++)
        {
            Assert.That(await ExistsAsync(@"\a"), Is.EqualTo(NtStatus.Success));
            long lookups = Node.Mount.Counters[Counter.ItemLookup];
            var file = await OpenCheckedAsync();
            fewest = Math.Min(fewest, Node.Mount.Counters[Counter.ItemLookup] - lookups);
            Assert.That(Fs.IsInUse(file.File.Ino), Is.True);
            Windows.Closer.Close(file.File);
        }

        Assert.That(fewest, Is.Zero);
    }

    [Test]
    public async Task Open_OfANameRemovedSinceTheAccessCheck_FailsAsync()
    {
        await CheckNewFileAsync();
        Assert.That(await Fs.UnlinkAsync(Root, Name("a"), isRmdir: false, None), Is.EqualTo(FsError.None));
        var (status, _) = await Windows.Opener.OpenAsync(new(@"\a", OpenOptions.None, ReadWrite, ProcessId), None);
        Assert.That(status, Is.EqualTo(NtStatus.ObjectNameNotFound));
    }

    [Test]
    public async Task Open_OfAFileWrittenSinceTheAccessCheck_HasTheNewSizeAsync()
    {
        await CheckNewFileAsync();
        var (_, ino, _) = await Fs.LookupAsync(Root, Name("a"), None);
        _ = await Fs.WriteAsync(ino, 0, Name("text"), false, false, None);
        Assert.That((await OpenCheckedAsync()).Stat.SizeBytes, Is.EqualTo(4));
    }

    [Test]
    public async Task Open_OfADirectoryReadSinceTheAccessCheck_HasTheNewAtimeAsync()
    {
        await MakeClosedAsync(@"\a", OpenOptions.IsDirectory);
        var (_, ino, _) = await Fs.LookupAsync(Root, Name("a"), None);
        _ = await Fs.SetAttributesAsync(ino, new AttributeChanges { Atime = new() { Sec = 1 } }, None);
        Assert.That(await ExistsAsync(@"\a"), Is.EqualTo(NtStatus.Success));
        await Fs.UpdateAtimeAsync(ino, None);
        var (_, item) = await Fs.GetAttributesAsync(ino, None);
        Assert.That(item.Atime.Sec.Value, Is.GreaterThan(1));
        Assert.That((await OpenCheckedAsync()).Stat.AccessTime, Is.EqualTo(FileTimes.Of(item.Atime)));
    }

    [Test]
    public async Task Lookup_InAnotherCaseWhileTheNameIsReplaced_AlwaysSucceedsAsync()
    {
        await MakeClosedAsync(@"\name");
        var saving = Task.Run(async () =>
        {
            for (int i = 0; i < 2000; i++)
            {
                _ = await Fs.CreateAsync(Root, Name("new"), RegularMode, 0, default, new Creator(0, 0, Fs.Now), None);
                _ = await Fs.RenameAsync(Root, Name("new"), Root, Name("name"), false, None);
            }
        });
        int missed = 0;
        while (!saving.IsCompleted)
            missed += await ExistsAsync(@"\NAME") == NtStatus.ObjectNameNotFound ? 1 : 0;
        await saving;
        Assert.That(missed, Is.Zero);
    }

    private async Task CheckNewFileAsync()
    {
        await MakeClosedAsync(@"\a");
        Assert.That(await ExistsAsync(@"\a"), Is.EqualTo(NtStatus.Success));
    }

    private async Task<OpenedFile> OpenCheckedAsync()
    {
        var (status, opened) = await Windows.Opener.OpenAsync(new(@"\a", OpenOptions.None, ReadWrite, ProcessId), None);
        Assert.That(status, Is.EqualTo(NtStatus.Success));
        return opened;
    }
}
