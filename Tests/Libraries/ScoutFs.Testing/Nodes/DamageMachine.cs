using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Platform.Threading;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Mounts damaged volumes, uses and empties them, and unmounts.</summary>
/// <remarks>
/// <para>A node may refuse the volume, calls may fail, and a mount may cut itself off, but says why. Everything ends,
/// and nothing throws; only where free blocks are lost to the damage may an unmount have to be forced. Where whole
/// blocks are not what their references name, every answer is an error or what a sound volume answers.</para>
/// <para>The world is simulated, on one thread; whoever goes in circles without giving it back is found by the real
/// clock.</para>
/// </remarks>
public static class DamageMachine
{
    // Longer than anything in a node waits for good devices.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(10);

    // A run takes less than a second, but a minute where others have the processors.
    private static readonly TimeSpan RealTimeout = TimeSpan.FromMinutes(10);

    private static readonly Lazy<Origin[]> Origins = new(
        static () => [.. GoldenVolume.Names.Select(static name => new Origin(name))]);

    /// <summary>Runs one seed, which names the volume as well.</summary>
    /// <returns>A volume that cuts its mount off counts as a rollback, one that is refused as want of space.</returns>
    public static CrashResult Run(ulong seed)
    {
        var origin = Origins.Value[seed % (ulong)GoldenVolume.Names.Count];
        var volume = origin.Volume.Fork();
        var damage = new VolumeDamage(volume, new Prng(seed).Fork("damage"));
        damage.Apply();
        return Run(seed, origin, volume, damage);
    }

    /// <summary>Runs a golden volume with some bits changed, to repeat what was seen.</summary>
    /// <param name="name">"g1-basic".</param>
    /// <param name="blkno">The block of 64 KiB.</param>
    /// <param name="bits">Bytes of it, and bits of those.</param>
    public static CrashResult Run(string name, ulong blkno, IReadOnlyList<(int Offset, int Bit)> bits)
    {
        var origin = Origins.Value.Single(origin => origin.Name == name);
        var volume = origin.Volume.Fork();
        var damage = new VolumeDamage(volume, new Prng(1));
        damage.Flip(blkno, bits);
        return Run(1, origin, volume, damage);
    }

    private static CrashResult Run(ulong seed, Origin origin, VolumeEditor volume, VolumeDamage damage)
    {
        CrashResult? ended = null;
        var thread = new Thread(() => ended = Use(seed, volume, damage.IsDetectable ? origin : null))
        {
            IsBackground = true,
        };
        thread.Start();

        // One that comes too late must not end as a failure without a text.
        var result = thread.Join(RealTimeout)
            ? ended!
            : new CrashResult { Seed = seed, CountCrashes = 1, Failure = "It goes in circles for ever." };
        return result.Failure is null
            ? result
            : result with { Failure = $"{origin.Name}, {damage.Description}: {result.Failure}" };
    }

    private static CrashResult Use(ulong seed, VolumeEditor volume, Origin? origin)
    {
        var run = new OneRun(seed, volume);
        string? failure;
        try
        {
            failure = run.Run();
            if (failure is null && origin is not null)
                failure = Difference(run.Seen, origin);
        }
        catch (Exception exception)
        {
            failure = exception.ToString();
        }

        return new CrashResult
        {
            Seed = seed,
            CountCrashes = 1,
            CountOperations = run.CallCount,
            CountRollbacks = run.IsIsolated ? 1 : 0,
            CountNoSpace = run.IsRefused ? 1 : 0,
            Failure = failure,
        };
    }

    private static string? Difference(IReadOnlyDictionary<string, string> seen, Origin origin)
    {
        foreach (var (what, answer) in seen)
        {
            // What cannot be read makes room for others among what is looked at.
            bool isKnown = origin.Truth.TryGetValue(what, out string? right);
            if (!isKnown && !origin.IsCut)
                return $"{what} does not exist, but the answer was: {answer}";
            if (isKnown && answer != right)
                return $"{what} is {right}, but the answer was: {answer}";
        }

        return null;
    }

    /// <summary>A golden volume, and what a sound one answers.</summary>
    private sealed class Origin
    {
        private readonly Lazy<VolumeEditor> _volume;
        private readonly Lazy<IReadOnlyDictionary<string, string>> _truth;

        public Origin(string name)
        {
            Name = name;
            _volume = new(() => Load(name));
            _truth = new(() =>
            {
                var run = new OneRun(0, Volume.Fork());
                string? failure = run.Run();
                IsCut = run.IsCut;
                return failure is null ? run.Seen : throw new InvalidOperationException($"{name}: {failure}");
            });
        }

        public string Name { get; }

        public VolumeEditor Volume => _volume.Value;

        public IReadOnlyDictionary<string, string> Truth => _truth.Value;

        /// <summary>There is more in it; known with <see cref="Truth"/>.</summary>
        public bool IsCut { get; private set; }

        private static VolumeEditor Load(string name)
        {
#pragma warning disable VSTHRD002 // Volumes in memory: nothing of it needs this thread.
            return Task.Run(async () =>
            {
                var golden = await GoldenVolume.LoadAsync(name);
                return new VolumeEditor(
                    await VolumeEditorDevice.CopyAsync(golden.Meta, CancellationToken.None),
                    await VolumeEditorDevice.CopyAsync(golden.DataDevice, CancellationToken.None));
            }).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
    }

    private sealed class OneRun(ulong seed, VolumeEditor volume)
    {
        private readonly SimScheduler _scheduler = new() { MaxSteps = 50_000_000 };
        private VolumeVisitor? _visitor;

        public IReadOnlyDictionary<string, string> Seen => _visitor?.Seen ?? [];

        public bool IsCut => _visitor is { IsCut: true };

        public long CallCount => _visitor?.CallCount ?? 0;

        public bool IsIsolated { get; private set; }

        public bool IsRefused { get; private set; }

        public string? Run() => _scheduler.Run(WorkAsync);

        private async Task<string?> WorkAsync()
        {
            var time = new SimTime(_scheduler);
            var options = new VolumeSubject().Node;
            var starting = StandaloneNode.StartAsync(
                volume.Meta, volume.Data, options, time, new Prng(seed), CancellationToken.None).AsTask();
            if (!await EndsAsync(starting, time))
                return "Mounting hangs.";
            var (error, node, message) = await starting;
            IsRefused = node is null;
            if (node is null)
                return error != FsError.None && message.Length > 0 ? null : "It is refused, and nobody says why.";
            _visitor = new VolumeVisitor(node.Fs, time);
            (string Name, Func<Task> Do)[] steps =
            [
                ("Looking", _visitor.PollAsync), ("Changing", _visitor.ChangeAsync), ("Removing", _visitor.RemoveAsync),
                ("Waiting", () => Task.Delay(TimeSpan.FromSeconds(30), time)),
            ];
            foreach (var (name, step) in steps)
            {
                if (!await EndsAsync(step(), time))
                    return $"{name} hangs.";
            }

            var unmounting = node.UnmountAsync().AsTask();
            if (!await EndsAsync(unmounting, time))
            {
                // Want of space can pass, so that is waited for, but not by force.
                string step = node.UnmountStep;
                bool isFull = node.Mount.Transaction.RetryError == FsError.NoSpace
                    || node.Leader.FarewellError == FsError.NoSpace;
                node.Mount.Isolate("It was told to end by force. " + step);
                if (!isFull || !await EndsAsync(unmounting, time))
                    return $"Unmounting hangs. {step}";
            }

            error = await unmounting;
            IsIsolated = node.IsolationReason.Length > 0;
            if ((_visitor.MetIsolation || error == FsError.Isolated) && !IsIsolated)
                return "The mount is cut off, and does not say why.";
            var stopping = node.DisposeAsync().AsTask();
            return await EndsAsync(stopping, time) ? null : "Stopping hangs.";
        }

        private static async Task<bool> EndsAsync(Task task, TimeProvider time)
        {
            if (!await task.EndsWithinAsync(WaitTimeout, time))
                return false;
            await task;
            return true;
        }
    }
}
