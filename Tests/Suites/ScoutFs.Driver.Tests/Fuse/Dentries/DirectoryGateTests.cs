using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse.Dentries;

/// <summary>Threads on two nodes look up and change the same names, on a model of the kernel's caches and locks. Each
/// lookup must return what the name referred to at some time during the call.</summary>
public sealed class DirectoryGateTests
{
    private const int Seeds = 100;

    [Test]
    public void Lookups_WhileBothNodesChangeNames_AreNeverStale(
        [Values(ModelTraits.None, ModelTraits.FindsOnlyPositive, ModelTraits.HasNoStacks)] ModelTraits traits,
        [Values(0, 2000)] int quietMs)
    {
        int seeds = TestSize.Of(20, Seeds);
        var runs = Enumerable.Range(1, seeds).Select(seed => Run(seed, traits, quietMs)).ToArray();
        Assert.That(runs.SelectMany(run => run.Stale), Is.Empty);
        Assert.That(runs.Sum(run => run.HitCount), Is.GreaterThan(seeds * 10));
        if (traits == ModelTraits.None)
            Assert.That(runs.Max(run => run.Longest), Is.LessThan(TimeSpan.FromSeconds(ModelNode.ValidSec)));
    }

    [Test]
    public void Model_WithoutTheGate_FindsStaleLookups() => Assert.That(
        Enumerable.Range(1, Seeds).SelectMany(seed => Run(seed, ModelTraits.HasNoGate, quietMs: 0).Stale).Any());

    [Test]
    public void Model_WithInvalidationBeforeTheHandoff_Deadlocks() => Assert.That(
        () => Enumerable.Range(1, Seeds).Select(seed => Run(seed, ModelTraits.InvalidatesFirst, quietMs: 0)).ToArray(),
        Throws.TypeOf<SimStalledException>());

    private static (List<string> Stale, int HitCount, TimeSpan Longest) Run(int seed, ModelTraits traits, int quietMs)
    {
        var random = new Prng((ulong)seed);
        var scheduler = new SimScheduler(random.Fork("order")) { MaxTime = TimeSpan.FromHours(1) };
        var time = new SimTime(scheduler);
        var volume = new ModelVolume(time, random);
        ModelNode[] nodes = [new(volume, traits, quietMs), new(volume, traits, quietMs)];
        var stale = new List<string>();
        var longest = TimeSpan.Zero;
        scheduler.Run(async () =>
        {
            // Each burst begins with lookups, which fill the caches after a pause, and ends with changes.
            for (int burst = 0; burst < 4; burst++)
            {
                await Task.WhenAll(Enumerable.Range(0, 6).Select(thread => WorkAsync(nodes[thread % 2])));
                await Task.Delay(TimeSpan.FromMilliseconds(random.NextInt32(12_000)), time);
            }
        });
        return (stale, nodes.Sum(node => node.HitCount), longest);

        async Task WorkAsync(ModelNode node)
        {
            for (int call = 0; call < 12; call++)
            {
                var (directory, name) = Pick();
                var (to, newName) = Pick();
                long start = time.GetTimestamp();
                await (random.NextInt32(call < 3 ? 5 : 9) switch
                {
                    5 or 6 => node.CreateAsync(directory, name),
                    7 => node.UnlinkAsync(directory, name),
                    8 when (directory, name) != (to, newName) => node.RenameAsync(directory, name, to, newName),
                    _ => StatAsync(node, directory, name),
                });
                longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, time.GetElapsedTime(start).Ticks));
            }
        }

        async Task StatAsync(ModelNode node, ulong directory, byte name)
        {
            long step = node.VisibleStep;
            if (await node.StatAsync(directory, name) is { } ino && !volume.HasHad(directory, name, ino, step))
                stale.Add($"seed {seed}: name {name} of directory {directory} was not inode {ino} since step {step}");
        }

        (ulong Directory, byte Name) Pick() =>
            (ModelVolume.Directories[random.NextInt32(2)], (byte)random.NextInt32(2));
    }
}
