using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>After a crash, data that fdatasync has covered is found under the name that the file had then.</summary>
internal sealed class SyncedNameTests : MountedFixture
{
    [Test]
    public async Task SyncData_AfterANewName_MakesItDurable([Values("rename", "exchange", "link")] string call)
    {
        _ = await MakeFileAsync("old", Random(4096));
        ulong ino = await MakeFileAsync("new", Random(4096, 6));
        await SyncAsync();
        string name = call == "link" ? "other" : "old";
        var error = call switch
        {
            "rename" => await Fs.RenameAsync(Root, Name("new"), Root, Name(name), isNoReplace: false, None),
            "exchange" => await Fs.ExchangeAsync(Root, Name("new"), Root, Name(name), None),
            _ => (await Fs.LinkAsync(ino, Root, Name(name), isUnnamed: false, None)).Error,
        };
        Assert.That(error, Is.EqualTo(FsError.None));
        await WriteAsync(ino, 0, Random(4096, 7));

        Assert.That(await Fs.SyncDataAsync(ino, None), Is.EqualTo(FsError.None));
        await CrashAndMountAsync();

        Assert.That((await Fs.LookupAsync(Root, Name(name), None)).Ino, Is.EqualTo(ino));
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(Random(4096, 7)));
    }

    [Test]
    public async Task SyncData_AfterARenameOfAnotherFile_DoesNotCommit()
    {
        _ = await MakeFileAsync("other", Random(4096));
        ulong ino = await MakeFileAsync("file", Random(4096, 6));
        await SyncAsync();
        var error = await Fs.RenameAsync(Root, Name("other"), Root, Name("moved"), isNoReplace: false, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        await WriteAsync(ino, 0, Random(4096, 7));
        ulong commits = Node.Mount.Transaction.CommitStamp;

        Assert.That(await Fs.SyncDataAsync(ino, None), Is.EqualTo(FsError.None));

        Assert.That(Node.Mount.Transaction.CommitStamp, Is.EqualTo(commits));
    }
}
