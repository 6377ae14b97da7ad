using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Repair;

/// <summary>One seed of <c>soak repair</c>: damages a volume, repairs it, and judges the result.</summary>
internal sealed class RepairRun : IRepairObserver
{
    private const long TargetBytes = 4 * (long)MetaReserve.MinTotalBlocks * FormatConstants.LargeBlockBytes;
    private const int MaxKills = 60;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly ulong _seed;
    private readonly SoundVolume _sound;
    private readonly Prng _prng;
    private readonly Accident _accident;
    private readonly DamagedDevice _damaged;
    private readonly bool _isSound;
    private readonly long _memoryBytes;
    private List<AffectedFile> _files = [];
    private RepairReport _report = null!;
    private string _step = "";

    /// <summary>Damages a copy of the volume further.</summary>
    public RepairRun(ulong seed, SoundVolume sound, Accident accident)
    {
        (_seed, _sound, _accident, _prng) = (seed, sound, accident, new Prng(seed));
        int count = _prng.NextInt32(40) switch
        {
            0 => 0,
            < 20 => 1,
            < 34 => 2 + _prng.NextInt32(3),
            _ => 5 + _prng.NextInt32(20),
        };
        if (accident.Log.Count > 0 && (!accident.HasMetaLayout || _prng.NextInt32(2) == 0))
            count = 0;
        _isSound = count == 0 && accident.Log.Count == 0;
        _damaged = new DamagedDevice(sound, accident, _prng.Fork("damage"), count);
        _memoryBytes = _prng.NextInt32(4) == 0 ? 1 << 20 : 8 << 20;
    }

    /// <summary>The repaired volume; null until the repair has succeeded.</summary>
    public VolumeEditor? Result { get; private set; }

    /// <summary>Repairs that were killed.</summary>
    public int KillCount { get; private set; }

    /// <summary>Files that were reported.</summary>
    public int ReportedCount => _files.Count;

    /// <summary>The volume, its damage, and how far the run has come.</summary>
    public string Description => $"{_sound.Name}; {_damaged.Description}{_step}";

    /// <summary>Returns the first violation, or null.</summary>
    public async Task<string?> RunAsync()
    {
        int operations = 0;
        var data = new KillableDevice(_damaged.Copy.Data.Fork(), Count);
        var target = new KillableDevice(new VolumeEditorDevice("target", TargetBytes), Count);
        var written = new List<(ulong First, ulong End)>();
        try
        {
            await RepairAsync(new WriteRecorder(data, written), target);
        }
        catch (VolumeException refusal) when (refusal.Error == FsError.Corrupt
            && _sound.OwnLeaves.Values.All(leaves => leaves.IsSubsetOf(_damaged.Blocks)))
        {
            return operations == 0 ? null : "A repair that is refused writes";
        }

        if (written.Exists(static write => write.End > FormatConstants.FirstDataBlkno))
            return "The repair writes file data";

        // A repair that has returned must be durable.
        Result = new VolumeEditor(target.AfterPowerCut(_prng), data.AfterPowerCut(_prng));
        var reported = _files;
        if ((await JudgeAsync(Result) ?? await JudgeSoundAsync(Result) ?? Use(Result.Fork())) is { } violation)
            return violation;
        if (_prng.NextInt32(16) == 0)
        {
            _step = "; dry run";
            await RepairAsync(new KillableDevice(_damaged.Copy.Data.Fork(), static () => false), null);
            if (!_files.Select(Essence).SequenceEqual(reported.Select(Essence)))
                return "A dry run reports other files than the repair";
        }

        // The last operations commit the repair, so they are killed most often.
        var kills = _seed % 101 == 0 ? Enumerable.Range(0, operations).TakeLast(MaxKills)
            : _prng.NextInt32(5) != 0 ? []
            : [operations - 1 - _prng.NextInt32(_prng.NextInt32(2) == 0 ? Math.Min(8, operations) : operations)];
        foreach (int at in kills)
        {
            _step = FormattableString.Invariant($"; killed after {at} of {operations} writes and flushes");
            if (await KillAndRepeatAsync(at) is { } afterKill)
                return afterKill;
        }

        return null;

        bool Count() => ++operations > 0;

        static (ulong, FileDamage) Essence(AffectedFile file) => (file.Ino, file.Damage);
    }

    /// <inheritdoc/>
    public void OnFile(AffectedFile file) => _files.Add(file);

    private static async Task<string?> CheckAsync(VolumeEditor volume, string when)
    {
        var options = new CheckOptions { CacheBytes = 4 << 20 };
        var report = await VolumeChecker.CheckAsync(volume.Meta, volume.Data, options, null, None);
        return report.Findings is [var first, ..]
            ? $"check finds {first.Invariant} {when}: {first.Structure}, {first.Where}: {first.What}"
            : null;
    }

    private async Task RepairAsync(IBlockDevice data, IBlockDevice? target)
    {
        _files = [];
        var options = new RepairOptions
        {
            Seed = _prng.NextUInt64(),
            Now = DateTimeOffset.UnixEpoch.AddYears(60),
            TakeOver = true,
            Force = _damaged.IsDataSuperDamaged,
            IsDryRun = target is null,
            OpenScratch = static () => new VolumeEditorDevice("scratch", TargetBytes),
            MemoryBytes = _memoryBytes,
            Observer = this,
        };
        _report = await VolumeRepair.RunAsync(_damaged, data, target, _accident.Tell(options), None);
    }

    private async Task<string?> JudgeAsync(VolumeEditor result) => await CheckAsync(result, "after the repair")
        ?? new RepairJudge(_sound, _accident, await StoredInode.ReadAllAsync(result.Meta), _files).Judge(_report);

    private async Task<string?> JudgeSoundAsync(VolumeEditor result)
    {
        if (!_isSound)
            return null;
        if (_files.Count > 0)
            return $"A file of a sound volume is reported: {_files[0]}";
        return await SoundVolume.HashManifestAsync(result.Meta, result.Data) == await _sound.Manifest
            ? null
            : "The manifest of a sound volume has changed";
    }

    private async Task<string?> KillAndRepeatAsync(int operations)
    {
        var data = new KillableDevice(_damaged.Copy.Data.Fork(), Survives);
        var target = new KillableDevice(new VolumeEditorDevice("target", TargetBytes), Survives);
        try
        {
            await RepairAsync(data, target);
        }
        catch (VolumeException) when (operations < 0)
        {
            KillCount++;
        }

        var result = new VolumeEditor(target.AfterPowerCut(_prng), data.AfterPowerCut(_prng));
        await RepairAsync(result.Data, result.Meta);
        return await JudgeAsync(result);

        bool Survives() => operations-- > 0;
    }

    private string? Use(VolumeEditor volume)
    {
        var scheduler = new SimScheduler();
        return scheduler.Run(async () =>
        {
            var time = new SimTime(scheduler);
            return await MountOldAsync(volume.Data.Fork(), time) ?? await WriteAsync(volume, time);
        });
    }

    private async Task<string?> MountOldAsync(VolumeEditorDevice data, TimeProvider time)
    {
        try
        {
            await using var node = await TestNode.StartAsync(
                _sound.Volume.Meta.Fork(), data, _seed, VolumeHistory.Options, time);
            return "The old metadata device can still be mounted";
        }
        catch (VolumeException)
        {
            return null;
        }
    }

    private async Task<string?> WriteAsync(VolumeEditor volume, TimeProvider time)
    {
        var before = await StoredInode.ReadAllAsync(volume.Meta);
        var written = new List<(ulong First, ulong End)>();
        var node = await TestNode.StartAsync(
            volume.Meta, new WriteRecorder(volume.Data, written), _seed, VolumeHistory.Options, time);
        var creator = new Creator(4711, 4711, node.Fs.Now);
        var (error, ino, _) = await node.Fs.CreateAsync(
            FormatConstants.RootIno, "after the repair"u8.ToArray(), FileMode.Regular, 0, default, creator, None);
        byte[] bytes = VolumeHistory.DataOf(ino, 16);
        if (error == FsError.None)
            (error, _) = await node.Fs.WriteAsync(ino, 0, bytes, false, false, None);
        await node.UnmountAsync();
        if (error != FsError.None)
            return $"The repaired volume does not take a new file: {error}";
        if (await CheckAsync(volume, "after a mount") is { } finding)
            return finding;
        var after = await StoredInode.ReadAllAsync(volume.Meta);
        if (before.ContainsKey(ino) || after[ino].WrittenBlocks().Count() != 16)
            return "The new file has an old inode number or lacks data";
        foreach (var (number, old) in before.Where(static one => one.Value.Item.Nlink != 0U))
        {
            bool isOverwritten = old.Extents.Exists(extent => extent.Blkno != 0
                && written.Exists(write => write.First < extent.Blkno + extent.Count && extent.Blkno < write.End));
            if (isOverwritten || !after.TryGetValue(number, out var now) || !now.HasDataOf(old))
                return FormattableString.Invariant($"Writing a new file harmed inode {number}");
        }

        return null;
    }

    private sealed class WriteRecorder(IBlockDevice device, List<(ulong First, ulong End)> written)
        : PassingDevice(device), IAllocatedRanges
    {
        public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
            IAllocatedRanges.TryFind(Inner, fromBytes, out startBytes, out endBytes);

        public override ValueTask<FsError> WriteAsync(
            long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
            WriteAsync(offsetBytes, [buffer], cancellationToken);

        public override ValueTask<FsError> WriteAsync(
            long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
        {
            ulong first = (ulong)offsetBytes / FormatConstants.SmallBlockBytes;
            ulong count = (ulong)buffers.Sum(static buffer => buffer.Length) / FormatConstants.SmallBlockBytes;
            written.Add((first, first + count));
            return Inner.WriteAsync(offsetBytes, buffers, cancellationToken);
        }
    }
}
