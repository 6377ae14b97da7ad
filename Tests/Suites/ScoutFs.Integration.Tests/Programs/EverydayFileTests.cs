using System;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests.Programs;

/// <summary>What programs do with files on any system, once through each front end.</summary>
[TestFixture(FrontEnd.Fuse)]
[TestFixture(FrontEnd.WinFsp)]
[Platform("Linux")]
internal sealed class EverydayFileTests(EverydayFileTests.FrontEnd frontEnd)
{
    private CliImages _images = null!;
    private IProgramFiles _files = null!;
    private string _folder = "";
    private int _count;

    /// <summary>How the volume is mounted.</summary>
    internal enum FrontEnd
    {
        Fuse,
        WinFsp,
    }

    [OneTimeSetUp]
    public async Task MountAsync()
    {
        if (frontEnd == FrontEnd.Fuse && FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _images = await CliImages.FormattedAsync();
        _files = frontEnd == FrontEnd.Fuse
            ? await LinuxFiles.MountAsync(_images)
            : await WindowsFiles.MountAsync(_images);
    }

    [OneTimeTearDown]
    public async Task CheckAsync()
    {
        if (_images is null)
            return;
        using (_images)
        {
            await _files.DisposeAsync();
            _ = (await CliRun.RunAsync("check", _images.Meta, _images.Data)).Expect(0);
        }
    }

    [SetUp]
    public void MakeFolder()
    {
        _folder = $"test{++_count}";
        Expect(_files.MakeFolder(_folder));
    }

    [Test]
    public void File_WrittenAppendedAndCut_HasWhatIsLeft()
    {
        byte[] contents = Random(200_000);
        _files.Write(In("f"), contents);
        Assert.That(_files.Read(In("f")), Is.EqualTo(contents));
        using (var file = _files.Open(In("f")))
        {
            file.Write(contents.Length, "more"u8);
            Assert.That(file.Read(contents.Length - 1, 100), Is.EqualTo([contents[^1], .. "more"u8]));
            file.SetSize(5000);
            file.SetSize(6000);
            Assert.That(file.Read(6000, 10), Is.Empty);
        }

        Assert.That(_files.Read(In("f")), Is.EqualTo([.. contents[..5000], .. new byte[1000]]));
        _files.Write(In("f"), "short"u8);
        Assert.That(_files.Read(In("f")), Is.EqualTo("short"u8.ToArray()));
    }

    [Test]
    public void Names_ThatAreThereOrNot_AreSaidToBe()
    {
        Assert.That(_files.Create(In("f")), Is.EqualTo(Outcome.Done));
        Assert.That(_files.Create(In("f")), Is.EqualTo(Outcome.Exists));
        Assert.That(_files.MakeFolder(In("f")), Is.EqualTo(Outcome.Exists));
        Assert.That(_files.Create(In("none/f")), Is.EqualTo(Outcome.Missing));
        Assert.That(_files.Delete(In("none")), Is.EqualTo(Outcome.Missing));
        Assert.That(_files.Rename(In("none"), In("g")), Is.EqualTo(Outcome.Missing));
        Expect(_files.Delete(In("f")));
        Assert.That(_files.List(_folder), Is.Empty);
    }

    [Test]
    public void File_RenamedOverAnother_TakesItsPlace()
    {
        _files.Write(In("old"), "old"u8);
        _files.Write(In("new"), "new"u8);
        Assert.That(_files.Rename(In("new"), In("old")), Is.EqualTo(Outcome.Exists));
        Expect(_files.Rename(In("new"), In("old"), replaces: true));
        Assert.That(_files.Read(In("old")), Is.EqualTo("new"u8.ToArray()));
        Assert.That(_files.List(_folder), Is.EqualTo(new[] { "old" }));
    }

    [Test]
    public void File_DeletedWhileOpen_IsUsedOn()
    {
        _files.Write(In("f"), "old"u8);
        using (var file = _files.Open(In("f")))
        {
            Expect(_files.Delete(In("f")));
            Expect(_files.Create(In("f")));
            file.Write(3, "er"u8);
            Assert.That(file.Read(0, 10), Is.EqualTo("older"u8.ToArray()));
        }

        Assert.That(_files.Read(In("f")), Is.Empty);
    }

    [Test]
    public void Folders_FilledMovedAndEmptied_Go()
    {
        Expect(_files.MakeFolder(In("a")), _files.MakeFolder(In("a/b")), _files.MakeFolder(In("c")));
        _files.Write(In("a/b/f"), "text"u8);
        Assert.That(_files.MakeFolder(In("a")), Is.EqualTo(Outcome.Exists));
        Assert.That(_files.RemoveFolder(In("a")), Is.EqualTo(Outcome.NotEmpty));
        Expect(_files.Rename(In("a/b"), In("c/d")));
        Assert.That(_files.Read(In("c/d/f")), Is.EqualTo("text"u8.ToArray()));
        Expect(
            _files.RemoveFolder(In("a")), _files.Delete(In("c/d/f")), _files.RemoveFolder(In("c/d")),
            _files.RemoveFolder(In("c")));
        Assert.That(_files.List(_folder), Is.Empty);
        Assert.That(_files.RemoveFolder(In("c")), Is.EqualTo(Outcome.Missing));
    }

    [Test]
    public void Folder_OfTwoThousandFiles_ListsEachOnce()
    {
        string[] names = [.. Enumerable.Range(0, 2000).Select(static number => $"file with number {number}")];
        foreach (string name in names)
            Expect(_files.Create(In(name)));
        Assert.That(_files.List(_folder), Is.EquivalentTo(names));
        foreach (string name in names.Where(static (_, index) => index % 2 == 0))
            Expect(_files.Delete(In(name)));
        Assert.That(_files.List(_folder), Is.EquivalentTo(names.Where(static (_, index) => index % 2 != 0)));
    }

    [Test]
    public void File_WithHoles_TakesTheSpaceOfItsData()
    {
        const long far = 5L << 30;
        _files.Write(In("f"), "begin"u8);
        using (var file = _files.Open(In("f")))
        {
            file.Write(far, "end"u8);
            Assert.That(file.Read(far / 2, 1000), Is.EqualTo(new byte[1000]));
            Assert.That(file.Read(far - 2, 1000), Is.EqualTo([0, 0, .. "end"u8]));
        }

        var known = _files.Look(In("f"));
        Assert.That(known.SizeBytes, Is.EqualTo(far + 3));
        Assert.That(known.AllocatedBytes, Is.GreaterThan(0).And.LessThan(1 << 24));
    }

    [Test]
    public void Times_ThatAreSet_AreKeptExactly()
    {
        var read = new DateTime(1999, 12, 31, 23, 59, 59, DateTimeKind.Utc).AddTicks(1_234_567);
        var written = new DateTime(2100, 1, 2, 3, 4, 5, DateTimeKind.Utc).AddTicks(7_654_321);
        _files.Write(In("f"), "text"u8);
        _files.SetTimes(In("f"), read, written);
        Expect(_files.Rename(In("f"), In("g")));
        var known = _files.Look(In("g"));
        Assert.That((known.Read, known.Written), Is.EqualTo((read, written)));
        _files.Write(In("g"), "text"u8);
        Assert.That(_files.Look(In("g")).Written, Is.LessThan(written));
    }

    [Test]
    public void Link_ToAFile_LeadsThere()
    {
        _files.Write(In("f"), "text"u8);
        _files.MakeLink(In("link"), "f");
        Assert.That(_files.Read(In("link")), Is.EqualTo("text"u8.ToArray()));
        _files.Write(In("link"), "other"u8);
        Expect(_files.Delete(In("link")));
        Assert.That(_files.Read(In("f")), Is.EqualTo("other"u8.ToArray()));
    }

    // A name has 255 bytes of UTF-8.
    [TestCase("n", 255)]
    [TestCase("ü", 127)]
    [TestCase("語", 85)]
    [TestCase("🐧", 63)]
    public void Name_OfGreatestLength_IsTakenAndNoLongerOne(string character, int count)
    {
        string name = string.Concat(Enumerable.Repeat(character, count));
        _files.Write(In(name), "text"u8);
        Assert.That(_files.List(_folder), Is.EqualTo(new[] { name }));
        Assert.That(_files.Read(In(name)), Is.EqualTo("text"u8.ToArray()));
        Assert.That(_files.Create(In(name + character)), Is.EqualTo(Outcome.BadName));
        Expect(_files.Delete(In(name)));
    }

    [Test]
    public void Names_InManyScripts_StayAsTheyAre()
    {
        // The third is the second with an accent of its own.
        string[] names = ["Grüße", "é", "e\u0301", "Ελλάδα", "Россия", "日本語", "עברית", "👩‍🚀", "a b", "x.tar.gz"];
        foreach (string name in names)
            _files.Write(In(name), Encoding.UTF8.GetBytes(name));
        Assert.That(_files.List(_folder), Is.EquivalentTo(names));
        foreach (string name in names)
            Assert.That(Encoding.UTF8.GetString(_files.Read(In(name))), Is.EqualTo(name));
    }

    [Test]
    public async Task File_WrittenByManyAtATime_HasWhatEachWrote()
    {
        const int writers = 8, pieces = 50, pieceBytes = 3000;
        byte[] contents = Random(writers * pieces * pieceBytes);
        Expect(_files.Create(In("f")));
        await Task.WhenAll(Enumerable.Range(0, writers).Select(writer => _files.StartAsync(() =>
        {
            using var file = _files.Open(In("f"));
            for (int piece = 0; piece < pieces; piece++)
            {
                int at = ((piece * writers) + writer) * pieceBytes;
                file.Write(at, contents.AsSpan(at, pieceBytes));
            }
        })));
        Assert.That(_files.Read(In("f")), Is.EqualTo(contents));
    }

    private string In(string name) => $"{_folder}/{name}";

    private static void Expect(params Outcome[] outcomes) => Assert.That(outcomes, Is.All.EqualTo(Outcome.Done));

    private static byte[] Random(int length)
    {
        byte[] bytes = new byte[length];
        new Prng(1).Fill(bytes);
        return bytes;
    }
}
