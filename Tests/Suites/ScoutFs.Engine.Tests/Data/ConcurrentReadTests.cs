using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>Cached lookups, stats and reads, which take no lock, on real threads.</summary>
internal sealed class ConcurrentReadTests : MountedFixture
{
    [Test]
    public async Task LookupStatAndRead_AfterAnotherFileHasChanged_DoNotNeedTheMountLock()
    {
        ulong ino = await CreateAsync("read"), other = await CreateAsync("changed");
        await WriteAsync(ino, 0, new byte[100]);
        await RemountAsync(new MountOptions { FileCacheBytes = 1 << 20 });
        byte[] name = [.. "read"u8];
        _ = await Fs.LookupAsync(FormatConstants.RootIno, name, None);
        _ = await Fs.ReadAsync(ino, 0, new byte[100], None);
        await WriteAsync(other, 0, new byte[100]);
        bool isServed = false;
        var reader = new Thread(() => isServed = Fs.TryGetAttributes(ino, out _)
            && Fs.TryFindName(FormatConstants.RootIno, name, isOpening: false, out var found) && found.Ino == ino
            && Fs.ReadAsync(ino, 0, new byte[100], None).AsTask().IsCompletedSuccessfully);

        lock (Node.Mount.Gate)
        {
            reader.Start();
            Assert.That(reader.Join(TimeSpan.FromSeconds(20)) && isServed, Is.True);
        }
    }

    [Test]
    public async Task Rereads_OfHeadersThatWereReadAhead_NeedNoOperation()
    {
        ulong[] inos = new ulong[16];
        for (int i = 0; i < inos.Length; i++)
            await WriteAsync(inos[i] = await CreateAsync($"f{i}"), 0, new byte[8192]);
        await RemountAsync(new MountOptions { FileCacheBytes = 8 << 20, ReadaheadLatency = TimeSpan.Zero });
        foreach (ulong ino in inos.Concat(inos))
            _ = await Fs.ReadAsync(ino, 0, new byte[100], None);
        bool isServed = false;
        var reader = new Thread(() => isServed =
            inos.All(ino => Fs.ReadAsync(ino, 0, new byte[100], None).AsTask().IsCompletedSuccessfully));

        lock (Node.Mount.Gate)
        {
            reader.Start();
            Assert.That(reader.Join(TimeSpan.FromSeconds(20)) && isServed, Is.True);
        }
    }

    [Test]
    public async Task Lookups_BesideReplacementsOfTheName_FindACurrentFile()
    {
        const ulong root = FormatConstants.RootIno;
        byte[] name = [.. "current"u8], next = [.. "next"u8];
        ulong acknowledged = await CreateAsync("current");
        var readers = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Run(async () =>
        {
            while (Volatile.Read(ref acknowledged) is not 0 and var least)
            {
                var (error, ino, item) = await Fs.LookupAsync(root, name, None);
                if (error != FsError.None || ino < least || item.Nlink != 1U)
                    Assert.Fail($"{error}, inode {ino} with {item.Nlink} links after inode {least}");
            }
        })));

        for (int i = 0; i < 3000; i++)
        {
            ulong ino = await CreateAsync("next");
            Assert.That(await Fs.RenameAsync(root, next, root, name, false, None), Is.EqualTo(FsError.None));
            Volatile.Write(ref acknowledged, ino);
        }

        Volatile.Write(ref acknowledged, 0);
        await readers;
    }

    [Test]
    public async Task Stats_BesideAppends_AreNeitherTornNorStale()
    {
        const ulong appends = 20_000;
        ulong ino = await CreateAsync("f");
        ulong firstVersion = (await Fs.GetAttributesAsync(ino, None)).Item.Version;
        ulong acknowledged = 0;
        var readers = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Run(async () =>
        {
            while (Volatile.Read(ref acknowledged) is < appends and var least)
            {
                var (error, item) = await Fs.GetAttributesAsync(ino, None);
                if (error != FsError.None || item.Size < least || item.Version - firstVersion != item.Size)
                    Assert.Fail($"{error}, size {item.Size} and version {item.Version} after {least} appends");
            }
        })));

        for (ulong size = 0; size < appends; Volatile.Write(ref acknowledged, ++size))
            await WriteAsync(ino, size, [1]);

        await readers;
    }

    [Test]
    public async Task Rereads_WhileChunksAreEvictedAndReused_ReturnTheirOwnFile()
    {
        const int files = 24;
        using var cache = new FileCache(16 * FileCache.PieceBytes);

        int[] hits = await Task.WhenAll(Enumerable.Range(0, 4).Select(seed => Task.Run(() =>
        {
            var prng = new Prng((ulong)seed);
            byte[] bytes = new byte[512];
            int count = 0;
            for (int i = 0; i < 200_000; i++)
            {
                var state = new ContentState((ulong)prng.NextInt32(files), 1, 1, (ulong)bytes.Length);
                if (cache.TryReadAgain(state, 0, bytes, null))
                {
                    count++;
                }
                else if (!cache.TryRead(state, 0, bytes))
                {
                    Array.Fill(bytes, (byte)state.Ino);
                    cache.Keep(state, 0, bytes);
                }

                if (bytes.AsSpan().ContainsAnyExcept((byte)state.Ino))
                    Assert.Fail($"File {state.Ino} has the data of another.");
            }

            return count;
        })));

        Assert.That(hits, Is.All.Positive);
    }
}
