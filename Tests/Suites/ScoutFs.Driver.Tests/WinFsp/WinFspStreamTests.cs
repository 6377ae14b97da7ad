using System;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Streams and extended attributes.</summary>
internal sealed class WinFspStreamTests : WinFspFixture
{
    [Test]
    public async Task Stream_OfAFile_IsWrittenAsSambaWritesIt()
    {
        var main = await MakeAsync(@"\f");
        var stream = await MakeStreamAsync(@"\f:Zone.Identifier");
        var (status, written) = await Windows.Contents.WriteAsync(
            stream, 0, Encoding.ASCII.GetBytes("ZoneId=3"), WriteMode.None, None);
        Assert.That((status, written.Stat.SizeBytes), Is.EqualTo((NtStatus.Success, 8UL)));
        Assert.That(
            (await Fs.GetXattrAsync(main.Ino, Name("user.DosStream.Zone.Identifier:$DATA"), None)).Value,
            Is.EqualTo(Name("ZoneId=3\0")));
        await CloseAsync(stream);

        var opened = await TryOpenAsync(@"\F:ZONE.identifier");
        Assert.That(opened.Value.Path, Is.EqualTo(@"\f:Zone.Identifier"));
        byte[] read = new byte[100];
        Assert.That((await Windows.Contents.ReadAsync(opened.Value.File, 4, read, None)).Value, Is.EqualTo(4));
        Assert.That(read[..4], Is.EqualTo(Name("Id=3")));
        Assert.That(
            (await Windows.Contents.ReadAsync(opened.Value.File, 8, read, None)).Status,
            Is.EqualTo(NtStatus.EndOfFile));
        Assert.That((await Windows.Contents.SetSizeAsync(opened.Value.File, 2, None)).Value.SizeBytes, Is.EqualTo(2));
        (_, written) = await Windows.Contents.WriteAsync(opened.Value.File, 4, Name("x"), WriteMode.None, None);
        Assert.That(written.Stat.SizeBytes, Is.EqualTo(5));
        _ = await Windows.Contents.ReadAsync(opened.Value.File, 0, read, None);
        Assert.That(read[..5], Is.EqualTo(Name("Zo\0\0x")));
        await CloseAsync(opened.Value.File);
        await CloseAsync(main);
    }

    [Test]
    public async Task Stream_ThatIsToTakeSpace_KeepsItsContents()
    {
        var main = await MakeAsync(@"\f");
        var stream = await MakeStreamAsync(@"\f:one");
        _ = await Windows.Contents.WriteAsync(stream, 0, Name("12345678"), WriteMode.None, None);
        Assert.That((await Windows.Contents.SetAllocationAsync(stream, 4096, None)).Value.SizeBytes, Is.EqualTo(8));
        Assert.That((await Windows.Contents.SetAllocationAsync(stream, 1 << 20, None)).Value.SizeBytes, Is.EqualTo(8));
        Assert.That((await Windows.Contents.SetAllocationAsync(stream, 0, None)).Value.SizeBytes, Is.Zero);
        await CloseAsync(stream);
        await CloseAsync(main);
    }

    [Test]
    public async Task Streams_OfAFile_AreListedBehindItsContents()
    {
        var file = await MakeAsync(@"\f");
        _ = await Windows.Contents.WriteAsync(file, 0, Random(10), WriteMode.None, None);
        foreach (string name in new[] { "one", "two" })
        {
            var stream = await MakeStreamAsync($@"\f:{name}");
            _ = await Windows.Contents.WriteAsync(stream, 0, Name(name + "!"), WriteMode.None, None);
            await CloseAsync(stream);
        }

        var (_, streams) = await Windows.Streams.ListStreamsAsync(file, None);
        Assert.That(streams[0], Is.EqualTo(new StreamStat("", 10, 4096)));
        Assert.That(
            Sorted(streams[1..].Select(static stream => $"{stream.Name} {stream.SizeBytes}")),
            Is.EqualTo(new[] { "one 4", "two 4" }));

        // A stream is deleted alone.
        var one = await OpenAsync(@"\f:ONE");
        await CloseAsync(one, CleanupTasks.Delete);
        Assert.That(await ExistsAsync(@"\f:one"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(await ExistsAsync(@"\f:two"), Is.EqualTo(NtStatus.Success));
        await CloseAsync(file);
    }

    [Test]
    public async Task Stream_ThatIsTooLarge_IsRefused()
    {
        await MakeClosedAsync(@"\f");
        var stream = await MakeStreamAsync(@"\f:s");
        byte[] contents = Random(StreamNames.MaxBytes);
        var (status, written) = await Windows.Contents.WriteAsync(stream, 0, contents, WriteMode.None, None);
        Assert.That((status, written.Bytes), Is.EqualTo((NtStatus.Success, contents.Length)));
        Assert.That(
            (await Windows.Contents.WriteAsync(stream, 0, new byte[1], WriteMode.Appends, None)).Status,
            Is.EqualTo(NtStatus.FileTooLarge));
        Assert.That(
            (await Windows.Contents.SetSizeAsync(stream, (ulong)contents.Length + 1, None)).Status,
            Is.EqualTo(NtStatus.FileTooLarge));
        await CloseAsync(stream);
        Assert.That(
            (await TryCreateAsync(@"\f:" + new string('n', 240))).Status, Is.EqualTo(NtStatus.ObjectNameInvalid));
        Assert.That((await TryCreateAsync(@"\f:S")).Status, Is.EqualTo(NtStatus.ObjectNameCollision));
    }

    [Test]
    public async Task ExtendedAttributes_ThatAreSet_AreListed()
    {
        var file = await MakeAsync(@"\f");
        var (status, facts) = await Windows.Eas.SetExtendedAttributesAsync(
            file, List(("FIRST", "one"), ("SECOND", "two2")), None);
        Assert.That((status, facts.EaBytes), Is.EqualTo((NtStatus.Success, 28U)));
        byte[] list = new byte[1000];
        var (_, bytes) = await Windows.Eas.GetExtendedAttributesAsync(file, list, None);
        Assert.That(Read(list.AsSpan(0, bytes)), Is.EqualTo(new[] { "FIRST=one", "SECOND=two2" }));

        // Another case is the same attribute; nothing removes it. What is none is not shown.
        (_, facts) = await Windows.Eas.SetExtendedAttributesAsync(file, List(("first", "new"), ("SECOND", "")), None);
        Assert.That(facts.EaBytes, Is.EqualTo(13));
        await SetXattrAsync(file.Ino, "user.DosStream.s:$DATA", "x");
        await SetXattrAsync(file.Ino, "trusted.t", "x");
        (_, bytes) = await Windows.Eas.GetExtendedAttributesAsync(file, list, None);
        Assert.That(Read(list.AsSpan(0, bytes)), Is.EqualTo(new[] { "FIRST=new" }));
        Assert.That(
            (await Windows.Eas.GetExtendedAttributesAsync(file, new byte[10], None)).Status,
            Is.EqualTo(NtStatus.EaTooLarge));
        await CloseAsync(file);
    }

    [Test]
    public async Task ExtendedAttributes_OfANewFile_AreThereFromTheStart()
    {
        var (status, opened) = await TryCreateAsync(@"\f", extendedAttributes: List(("A", "1"), ("a", "2"), ("B", "")));
        Assert.That((status, opened.Stat.EaBytes), Is.EqualTo((NtStatus.Success, 7U)));
        await CloseAsync(opened.File);
    }

    [Test]
    public async Task ExtendedAttributes_ThatAreNone_AreRefused()
    {
        var file = await MakeAsync(@"\f");
        foreach (string name in new[] { "DOSATTRIB", "dosstream.x", "ScoutFs.label" })
        {
            Assert.That(
                (await Windows.Eas.SetExtendedAttributesAsync(file, List((name, "x")), None)).Status,
                Is.EqualTo(NtStatus.InvalidEaName),
                name);
        }

        byte[] list = List(("FIRST", "one"), ("SECOND", "two"));
        for (int length = 1; length < list.Length; length++)
        {
            Assert.That(
                (await Windows.Eas.SetExtendedAttributesAsync(file, list.AsMemory(0, length), None)).Status,
                Is.EqualTo(NtStatus.EaListInconsistent));
        }

        await CloseAsync(file);
    }

    private async Task<OpenFile> MakeStreamAsync(string path) => await MakeAsync(path);

    private static byte[] List(params (string Name, string Value)[] attributes)
    {
        byte[] list = new byte[1000];
        int last = 0;
        int used = 0;
        foreach (var (name, value) in attributes)
        {
            Assert.That(
                ExtendedAttributes.TryAdd(list, ref last, ref used, Name("user." + name), Name(value)), Is.True);
        }

        return list[..used];
    }

    private static string[] Read(ReadOnlySpan<byte> list)
    {
        var attributes = new System.Collections.Generic.List<ExtendedAttribute>();
        Assert.That(ExtendedAttributes.Read(list, attributes), Is.EqualTo(NtStatus.Success));
        Assert.That(LinuxAttributes.Take(attributes, out var linux), Is.EqualTo(NtStatus.Success));
        Assert.That(linux.Uid, Is.EqualTo(1001U), "every file has these");
        return Sorted(attributes.Select(static attribute =>
            $"{Encoding.UTF8.GetString(attribute.Name)[5..]}={Encoding.UTF8.GetString(attribute.Value)}"));
    }
}
