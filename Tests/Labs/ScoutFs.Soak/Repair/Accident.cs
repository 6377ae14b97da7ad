using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Cluster.Identity;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Repair;

/// <summary>A copy of a volume whose devices may have been overwritten, formatted, shortened or rolled back.</summary>
internal sealed class Accident
{
    private const int Small = FormatConstants.SmallBlockBytes;
    private const int Large = FormatConstants.LargeBlockBytes;

    // Every history stamps its devices again after these rounds.
    private const int RollbackRounds = 15;

    private readonly SoundVolume _sound;
    private readonly Prng _prng;
    private readonly List<ByteRange> _badRanges = [];
    private ulong? _fsid;
    private bool _areDifferentCopies;

    private Accident(SoundVolume sound, Prng prng) => (_sound, _prng, Copy) = (sound, prng, sound.Volume.Fork());

    /// <summary>Both devices.</summary>
    public VolumeEditor Copy { get; private set; }

    /// <summary>The large blocks that were destroyed.</summary>
    public HashSet<ulong> Blocks { get; } = [];

    /// <summary>What happened.</summary>
    public List<string> Log { get; } = [];

    /// <summary>Whether the metadata device is of an earlier time.</summary>
    public bool IsMetaRolledBack { get; private set; }

    /// <summary>Whether the metadata device has the size and the age of the original.</summary>
    public bool HasMetaLayout => !IsMetaRolledBack && Copy.Meta.SizeBytes == _sound.Volume.Meta.SizeBytes;

    /// <summary>Copies a volume. One copy in three has an accident.</summary>
    public static async Task<Accident> OfAsync(SoundVolume sound, Prng prng)
    {
        var accident = new Accident(sound, prng);
        if (prng.NextInt32(3) == 0)
            await accident.HappenAsync(prng.NextInt32(sound.History is null ? 7 : 9));
        return accident;
    }

    /// <summary>Adds what the administrator and the command line would tell the repair.</summary>
    public RepairOptions Tell(RepairOptions options) => options with
    {
        Force = options.Force || Log.Count > 0,
        Fsid = _fsid,
        BadRanges = _badRanges,
        AreDifferentCopies = _areDifferentCopies,
    };

    /// <summary>Whether the repair has a reason to take data blocks away from their file.</summary>
    public bool MayLose(ulong blkno, ulong count)
    {
        var range = new ByteRange(blkno * Small, (blkno + count) * Small);
        if (range.End > (ulong)Copy.Data.SizeBytes || _badRanges.Exists(bad => bad.Overlaps(range)))
            return true;
        byte[] bytes = new byte[Small];
        for (ulong at = FormatConstants.SuperBlkno; at <= blkno; at++)
        {
            Copy.Data.Read((long)at * Small, bytes);
            if (bytes.AsSpan().ContainsAnyExcept((byte)0))
                return false;
            if (!Copy.Data.TryFindAllocated((long)(at + 1) * Small, out long next, out _))
                break;
            at = (ulong)(next / Small) - 1;
        }

        return true;
    }

    /// <summary>Whether a data block differs from the original.</summary>
    public bool IsChanged(ulong blkno)
    {
        if ((long)blkno * Small >= Copy.Data.SizeBytes)
            return true;
        Span<byte> before = stackalloc byte[Small];
        Span<byte> after = stackalloc byte[Small];
        _sound.Volume.Data.Read((long)blkno * Small, before);
        Copy.Data.Read((long)blkno * Small, after);
        return !before.SequenceEqual(after);
    }

    private async Task HappenAsync(int kind)
    {
        switch (kind)
        {
            case < 3:
                if (kind != 1)
                    OverwriteMeta();
                if (kind != 0)
                    OverwriteData();
                break;
            case 3:
                await FormatAsync();
                break;
            case 4:
                ShortenMeta();
                break;
            case 5:
                ShortenData();
                break;
            case 6:
                LoseRanges();
                break;
            default:
                await RollBackAsync(isMeta: kind == 7);
                break;
        }
    }

    private void OverwriteMeta()
    {
        int bytes = Overwrite(Copy.Meta, "metadata");
        Blocks.UnionWith(Enumerable.Range(0, bytes / Large).Select(static blkno => (ulong)blkno));
    }

    private void OverwriteData()
    {
        int bytes = Overwrite(Copy.Data, "data");
        if (_prng.NextInt32(2) != 0)
            return;
        _badRanges.Add(new(0, (ulong)bytes));
        Log.Add("the range is known");
    }

    private int Overwrite(VolumeEditorDevice device, string role)
    {
        byte[] bytes = new byte[Math.Min((2 * Large) << _prng.NextInt32(5), device.SizeBytes)];
        bool isErased = _prng.NextInt32(2) == 0;
        if (!isErased)
            _prng.Fill(bytes);
        device.Write(0, bytes);
        Note($"first {bytes.Length >> 10} KiB of the {role} device {(isErased ? "erased" : "overwritten")}");
        return bytes.Length;
    }

    private async Task FormatAsync()
    {
        _fsid = _sound.Volume.Super.Header.Fsid;
        await TestNode.FormatAsync(Copy.Meta, Copy.Data, _prng.NextUInt64());
        Blocks.UnionWith(Copy.Meta.ChangedOffsets().Select(static offset => (ulong)offset / Large));
        Log.Add("mkfs");
    }

    private void ShortenMeta()
    {
        var offsets = Copy.Meta.AllocatedOffsets();
        long size = offsets[^(1 + _prng.NextInt32(Math.Min(4, offsets.Count - 2)))];
        Blocks.UnionWith(offsets.Where(offset => offset >= size).Select(static offset => (ulong)offset / Large));
        Copy = new VolumeEditor(Copy.Meta.Fork(size), Copy.Data);
        Note($"metadata device cut to {size} bytes");
    }

    private void ShortenData()
    {
        long size = Copy.Data.SizeBytes - ((long)(1 + _prng.NextInt32(100)) * Small);
        Copy = new VolumeEditor(Copy.Meta, Copy.Data.Fork(size));
        Note($"data device cut to {size} bytes");
    }

    private void LoseRanges()
    {
        ulong[] used = [.. _sound.DataOwners.Keys.Order(), FormatConstants.FirstDataBlkno];
        for (int count = 1 + _prng.NextInt32(4); count > 0; count--)
        {
            long start = ((long)used[_prng.NextInt32(used.Length)] * Small) + (_prng.NextInt32(8) * 512);
            byte[] bytes = new byte[Math.Min((1 + _prng.NextInt32(200)) * 512, Copy.Data.SizeBytes - start)];
            _prng.Fill(bytes);
            Copy.Data.Write(start, bytes);
            _badRanges.Add(new((ulong)start, (ulong)(start + bytes.Length)));
            Note($"{bytes.Length} bytes of data lost at {start}");
        }
    }

    private async Task RollBackAsync(bool isMeta)
    {
        int round = _prng.NextInt32(RollbackRounds);
        var earlier = _sound.History!.Earlier[round].Fork();
        Copy = isMeta ? new VolumeEditor(earlier.Meta, Copy.Data) : new VolumeEditor(Copy.Meta, earlier.Data);
        IsMetaRolledBack = isMeta;
        var stamps = new PairStamps(Copy.Meta, Copy.Data, Copy.Super.Header.Fsid);
        _areDifferentCopies = await stamps.FindMismatchAsync(acceptsStaleSuper: true) is { Length: > 0 };
        Note($"{(isMeta ? "metadata" : "data")} device rolled back to round {round}");
    }

    private void Note(FormattableString text) => Log.Add(FormattableString.Invariant(text));
}
