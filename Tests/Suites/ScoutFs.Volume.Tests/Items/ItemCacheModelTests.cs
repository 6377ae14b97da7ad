using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Tests.Items;

/// <summary>The item cache against a dictionary, while its pages split, empty and are reused.</summary>
public sealed class ItemCacheModelTests
{
    private const int Inodes = 3000;

    [Test]
    public void Items_UnderRandomAndAscendingChanges_EqualTheModel([SampledRange(1, 4)] int seed)
    {
        var random = new Prng((ulong)seed);
        var cache = new ItemCache(new Counters());
        var model = new SortedDictionary<ItemKey, byte[]>();
        for (int round = 0; round < 40; round++)
        {
            ulong first = random.NextUInt64(Inodes);
            for (ulong i = 0; i < 1000; i++)
            {
                ulong ino = round % 2 == 0 ? first + (i / 3) : random.NextUInt64(Inodes);
                var key = new ItemKey(KeyZone.Fs, ino, (byte)random.NextInt32(4), random.NextUInt64(3));
                if (model.Remove(key) && random.NextInt32(2) == 0)
                {
                    cache.Remove(key, 1);
                    continue;
                }

                random.Fill(model[key] = new byte[random.NextInt32(300)]);
                cache.Put(key, 1, model[key]);
            }

            var dirty = new DirtyItems();

            // This requires ascending keys across all pages.
            cache.Freeze(dirty);
            cache.CommitDone();
            var (start, end) = (new ItemKey(KeyZone.Fs, first / 2, 0), new ItemKey(KeyZone.Fs, first, 0));
            cache.Invalidate(start, end);
            foreach (var key in model.Keys.Where(key => key >= start && key <= end).ToList())
                Assert.That(model.Remove(key) && cache.Find(key, out _) == ItemLookup.Unknown, Is.True);
            Assert.That(model.Where(item => !Has(cache, item.Key, item.Value)), Is.Empty);
        }

        cache.Invalidate(ItemKey.Min, ItemKey.Max);
        Assert.That(cache.MemoryBytes, Is.Zero);
    }

    private static bool Has(ItemCache cache, in ItemKey key, byte[] value) =>
        cache.Find(key, out var found) == ItemLookup.Found && found.SequenceEqual(value);
}
