using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>Random work on mostly offline files, with one store at a time damaged, replaced or rolled back, and
/// archivers that are interrupted.</summary>
internal sealed class StoreFaultTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Files_AfterRandomFaults_AreIntactInEveryStore([Values(3)] int seed)
    {
        var random = new Random(seed);
        var site = await SimulatedSite.BeginAsync(seed % 3 == 0 ? "abc" : "ab", hasContainers: seed % 4 != 0);
        var model = new ulong[] { 10, 11, 12 }.ToDictionary(ino => ino, SimulatedSite.DataOf);
        var backups = site.Names.ToDictionary(name => name, name => site.Disks[name].TakeBackup());
        ulong next = 13;
        for (int round = 0; round < 4; round++)
        {
            await WorkAsync();
            char name = site.Names[random.Next(site.Names.Length)];
            await BreakAsync(name);
            await WorkAsync();
            _ = await site.RunOnceAsync();
            _ = await site.VerifyAsync();
            _ = await site.RunOnceAsync();
            foreach (char store in site.Names)
                Assert.That(await site.ListIntactAsync(store), Is.SupersetOf(model.Keys), Describe);
        }

        foreach (var (ino, data) in model)
            Assert.That((await site.RecallAsync(ino)).AsSpan().SequenceEqual(data), Describe);

        string Describe() => string.Join('\n', site.Said);

        async Task WorkAsync()
        {
            for (int steps = 0; steps < 8; steps++)
            {
                // Any store may fail at any call of a step.
                var failing = site.Disks[site.Names[random.Next(site.Names.Length)]];
                bool fails = random.Next(3) == 0;
                int step = random.Next(10);
                failing.CallsLeft = fails ? random.Next(2) * random.Next(80) : int.MaxValue;
                site.Said.Add($"Step {step}, fails: {fails}");
                try
                {
                    await StepAsync(step);
                }
                catch (StoreException)
                {
                    // The archiver would repeat it.
                }

                failing.CallsLeft = int.MaxValue;
                site.Interleave(0, null);
            }
        }

        async Task StepAsync(int step)
        {
            site.Time.Advance(TimeSpan.FromSeconds(2));
            ulong ino = model.Keys.ElementAt(random.Next(model.Count));
            switch (step)
            {
                case 0 or 1:
                    foreach (ulong written in new[] { ino, next++, next++ })
                    {
                        random.NextBytes(model[written] = new byte[random.Next(1, 4096)]);
                        site.Volume.Write(written, $"file{written}", model[written]);
                    }

                    await (step == 0 ? site.RunOnceAsync() : site.ArchiveAsync());
                    break;
                case 2:
                    foreach (ulong deleted in model.Keys.Where(other => other != ino && random.Next(2) == 0).ToList())
                    {
                        site.Volume.Delete(deleted);
                        _ = model.Remove(deleted);
                    }

                    break;
                case 3:
                    await site.CleanAsync();
                    break;
                case 4:
                    Assert.That((await site.RecallAsync(ino)).AsSpan().SequenceEqual(model[ino]), Describe);
                    break;
                case 5:
                    char name = site.Names[random.Next(site.Names.Length)];
                    backups[name] = site.Disks[name].TakeBackup();
                    break;
                case 6:
                    await site.ArchiveAsync();
                    site.Interleave(random.Next(1, 80), site.CleanAsync);
                    _ = await site.ReplicateAsync();
                    break;
                case 7:
                    site.Interleave(random.Next(1, 50), site.ReplicateAsync);
                    await site.CleanAsync();
                    break;
                default:
                    await (step == 8 ? site.RunOnceAsync() : site.ArchiveAsync());
                    _ = await site.ReleaseAsync();
                    break;
            }
        }

        async Task BreakAsync(char name)
        {
            int fault = random.Next(4);
            site.Said.Add($"Fault {fault} of {name} in {site.Names}");
            if (fault == 0)
                backups[name]();
            foreach (string key in fault == 1 ? [.. site.Disks[name].Objects.Keys] : Array.Empty<string>())
                await site.Disks[name].DeleteAsync(key, None);
            foreach (string key in site.KeysOf(name).Where(_ => fault == 2 && random.Next(2) == 0))
            {
                // A backup shares the array. Damage to a part that only this store has would be a second fault.
                byte[] bytes = [.. site.Disks[name].Objects[key]];
                if (Tombstones.IsPart(key) && !site.Names.All(other => site.Disks[other].Objects.ContainsKey(key)))
                    continue;
                bytes[random.Next(bytes.Length)] ^= 1;
                await using var writer = site.Disks[name].Create(key, 0);
                await writer.WriteAsync(bytes, None);
                await writer.CompleteAsync(None);
                if (random.Next(3) == 0)
                    await site.Disks[name].DeleteAsync(key, None);
            }

            if (fault == 3)
                site.Names = site.Names[1..] + site.Names[0];
            _ = await site.InitAsync($"{name}");
        }
    }
}
