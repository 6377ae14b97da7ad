using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Mounting;

/// <summary>More callers at once than the cache of metadata blocks has places.</summary>
internal sealed class SmallCacheTests
{
    private const int FileCount = 300;
    private const int CountCallers = 200;
    private const uint RegularMode = FileMode.Regular | 0x1a4;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly byte[] Name = [.. "user.a"u8];

    [Test]
    public void Operations_ManyAtOnce_WaitForRoom([SampledValues(1UL, 2UL, 3UL)] ulong seed)
    {
        var options = new MountOptions { BlockCacheBytes = 4 << 20, ItemCacheBytes = 1 << 20 };
        var world = new SimNode(seed, options, SimLatency.Usual);
        world.Run(async () =>
        {
            await world.FormatAsync();
            await world.MountAsync();
            var inos = new List<ulong>();
            for (int i = 0; i < FileCount; i++)
            {
                inos.Add(await world.CreateAsync($"f{i}", RegularMode));
                await SetAsync(world, inos[i], i);
            }

            await world.UnmountAsync();
            await world.MountAsync();
            var callers = new List<Task>();
            for (int i = 0; i < CountCallers; i++)
                callers.Add(CallAsync(world, inos, i));
            await Task.WhenAll(callers);
            Assert.That(world.Node.IsolationReason, Is.Empty);
            await world.UnmountAsync();
        });
    }

    private static async Task CallAsync(SimNode world, List<ulong> inos, int caller)
    {
        var prng = new Prng((ulong)caller);
        for (int i = 0; i < 5; i++)
        {
            int file = prng.NextInt32(inos.Count);
            var (error, value) = await world.Node.Fs.GetXattrAsync(inos[file], Name, None);
            Assert.That((error, value?.Length), Is.EqualTo((FsError.None, (int?)20_000)));
            if (caller % 20 != 0)
                continue;
            await SetAsync(world, inos[file], file);
            Assert.That(await world.Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        }
    }

    private static async Task SetAsync(SimNode world, ulong ino, int file)
    {
        byte[] value = new byte[20_000];
        new Prng((ulong)file).Fill(value);
        Assert.That(await world.Node.Fs.SetXattrAsync(ino, Name, value, XattrMode.Any, None), Is.EqualTo(FsError.None));
    }
}
