using System.Diagnostics;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Inodes;

/// <summary>Two names that change places.</summary>
internal sealed class ExchangeTests : MountedFixture
{
    [Test]
    public async Task Exchange_BetweenDirectories_SwapsFilesAndDirectories()
    {
        ulong left = await MakeDirectoryAsync("left");
        ulong right = await MakeDirectoryAsync("right");
        ulong file = await MakeAsync(left, "file", RegularMode);
        ulong directory = await MakeAsync(right, "a longer name", DirectoryMode);
        Assert.That(await ExchangeAsync(left, "file", right, "a longer name"), Is.EqualTo(FsError.None));
        Assert.That(await FindAsync(left, "file"), Is.EqualTo(directory));
        Assert.That(await FindAsync(right, "a longer name"), Is.EqualTo(file));
        Assert.That(((await InodeAsync(left)).Nlink.Value, (await InodeAsync(right)).Nlink.Value), Is.EqualTo((3, 2)));
        Assert.That(await ExchangeAsync(left, "file", right, "missing"), Is.EqualTo(FsError.NotFound));
    }

    [Test]
    public async Task Exchange_InOneDirectory_SwapsNames()
    {
        ulong one = await CreateAsync("one");
        ulong two = await CreateAsync("two");
        Assert.That(await ExchangeAsync(Root, "one", Root, "two"), Is.EqualTo(FsError.None));
        Assert.That((await FindAsync(Root, "one"), await FindAsync(Root, "two")), Is.EqualTo((two, one)));
        Assert.That((await InodeAsync(Root)).Size.Value, Is.EqualTo(6));
        Assert.That(await ExchangeAsync(Root, "one", Root, "one"), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Exchange_OfADirectoryWithWhatIsBelowIt_IsInvalid()
    {
        ulong top = await MakeDirectoryAsync("top");
        ulong middle = await MakeAsync(top, "middle", DirectoryMode);
        _ = await MakeAsync(middle, "file", RegularMode);
        Assert.That(await ExchangeAsync(Root, "top", middle, "file"), Is.EqualTo(FsError.Invalid));
        Assert.That(await ExchangeAsync(middle, "file", Root, "top"), Is.EqualTo(FsError.Invalid));
        Assert.That(await FindAsync(Root, "top"), Is.EqualTo(top));
    }

    // What is moved must be what was checked, though names change meanwhile.
    [Test]
    public async Task Rename_WhileItsNameChangesPlaces_NeverMovesADirectoryBelowItself()
    {
        ulong home = await MakeDirectoryAsync("home");
        ulong directory = await MakeAsync(home, "directory", DirectoryMode);
        ulong below = await MakeAsync(directory, "below", DirectoryMode);
        ulong file = await MakeAsync(home, "file", RegularMode);
        using var ended = new CancellationTokenSource();
        var exchanging = Task.Run(async () =>
        {
            // Not in step with the other.
            for (int i = 0; !ended.IsCancellationRequested; i++)
            {
                _ = await ExchangeAsync(home, "file", home, "directory");
                Thread.SpinWait(i % 97 * 10);
            }
        });
        var timeout = Stopwatch.StartNew();
        for (int moves = 0; moves < 100;)
        {
            Assert.That(timeout.Elapsed.TotalSeconds, Is.LessThan(60));
            if (await RenameAsync(home, "file", below, "file") != FsError.None)
                continue;
            moves++;
            Assert.That(await FindAsync(below, "file"), Is.EqualTo(file));
            Assert.That(await RenameAsync(below, "file", home, "file"), Is.EqualTo(FsError.None));
        }

        await ended.CancelAsync();
        await exchanging;
    }

    private ValueTask<FsError> RenameAsync(ulong from, string name, ulong to, string newName) =>
        Fs.RenameAsync(from, Encoding.UTF8.GetBytes(name), to, Encoding.UTF8.GetBytes(newName), false, None);

    private ValueTask<FsError> ExchangeAsync(ulong one, string oneName, ulong other, string otherName) =>
        Fs.ExchangeAsync(one, Encoding.UTF8.GetBytes(oneName), other, Encoding.UTF8.GetBytes(otherName), None);

    private async Task<ulong> MakeAsync(ulong parent, string name, uint mode)
    {
        var (error, ino, _) = await Fs.CreateAsync(
            parent, Encoding.UTF8.GetBytes(name), mode, 0, default, default, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        return ino;
    }

    private async Task<ulong> FindAsync(ulong parent, string name) =>
        (await Fs.LookupAsync(parent, Encoding.UTF8.GetBytes(name), None)).Ino;
}
