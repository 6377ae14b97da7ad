using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>A file that applications on all hosts change, some of which are killed, and what it must contain.</summary>
/// <remarks>The model is what was last synced and read, and the changes since. A change that was not acknowledged, or
/// not synced before its mount ended, may be missing or incomplete, so there can be several versions. A read must have
/// the size of one, and each byte of one, because data is overwritten in place.</remarks>
internal sealed class SharedFile
{
    /// <summary>The directory of all such files.</summary>
    public const string Folder = "shared";

    private const int PoolBytes = 256 << 10;
    private const int LargeBytes = 24 << 10;
    private const int MostWriteBytes = 5000;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan LossTimeout = TimeSpan.FromSeconds(30);

    private readonly Site _site;
    private readonly Prng _prng;
    private readonly string _scratch;
    private readonly byte[] _pool = new byte[PoolBytes];

    // The changes of one entry ran at the same time.
    private readonly List<FileChange[]> _changes = [];
    private byte[] _settled = [];

    /// <summary>Creates the file.</summary>
    public SharedFile(Site site, string name, Prng prng)
    {
        (_site, _prng, _scratch) = (site, prng, $"{site.Place}/{name}");
        Path = $"{site.MountPoint}/{Folder}/{name}";
        for (int i = 0; i < _pool.Length; i++)
            _pool[i] = (byte)(1 + prng.NextInt32(byte.MaxValue));
        File.WriteAllBytes($"{_scratch}.pool", _pool);
        _ = site.Hosts[0].Run("sh", "-ec", "touch \"$0\"; sync \"$0\"", Path);
    }

    /// <summary>Its path on every host.</summary>
    public string Path { get; }

    /// <summary>One host changes the file and has some calls killed. Then another changes it, and the first must see
    /// that.</summary>
    public void Step()
    {
        // A commit can hide what a killed call has left. So most files begin on the same host, which is then idle.
        var first = _site.Hosts[(int)(_site.Elapsed / Turn) % _site.Hosts.Count];
        if (first.Life is null || _prng.NextInt32(8) == 0)
            first = _site.Pick(_prng);
        Change(first, isImpatient: false);
        _site.RestUntilDelay(Site.Between(_prng, 0, _prng.NextInt32(4) == 0 ? 0.2 : 15));
        bool isImpatient = _site.Has(LivePart.Signals) && _prng.NextInt32(8) != 0;
        if (_prng.NextInt32(8) != 0)
            Sync(first, isImpatient);
        Change(first, isImpatient);
        var second = _site.Pick(_prng, except: first);
        if (_prng.NextInt32(4) == 0)
            AppendTogether(second, _site.Pick(_prng, except: second));
        else
            Change(second, isImpatient: false);
        if (_prng.NextInt32(8) == 0)
            Change(first, isImpatient: false);
        _ = Read(first);
        for (bool isSettled = false; !isSettled && !_site.IsEnding;)
        {
            isSettled = Settle(_site.Pick(_prng, except: first));
            _ = _site.Rest(Site.Between(_prng, 0.2, 2));
        }
    }

    /// <summary>Syncs and compares it. Afterwards nothing that it contains may be lost.</summary>
    /// <returns>False if the host lost its mount.</returns>
    public bool Settle(ServiceHost host)
    {
        if (_site.Use(host, "fsync", "sync", Path) is null || Read(host) is not { } contents)
            return false;
        _settled = contents;
        _changes.Clear();
        return true;
    }

    private static IEnumerable<byte[]> Apply(byte[] file, FileChange[] changes) => changes.Aggregate(
        (IEnumerable<byte[]>)[file], static (versions, change) => versions.SelectMany(change.ApplyTo));

    private string[] Prefix(bool isImpatient) => isImpatient ? Site.Impatience(_prng, 0.8) : [];

    private void Sync(ServiceHost host, bool isImpatient) =>
        MarkSynced(_site.Use(host, "fsync", [.. Prefix(isImpatient), "sync", Path]));

    private void MarkSynced(object? life)
    {
        foreach (var change in _changes.SelectMany(static changes => changes))
            change.IsSynced |= life is not null && change.Life == life;
    }

    private void Change(ServiceHost host, bool isImpatient)
    {
        var kind = _prng.NextInt32(8) switch
        {
            < 4 when _settled.Length > LargeBytes => ChangeKind.Truncate,
            < 4 => ChangeKind.Append,
            < 6 => ChangeKind.Overwrite,
            6 => ChangeKind.Truncate,
            _ => ChangeKind.Punch,
        };
        var (change, run) = Plan(host, kind, isImpatient);
        _changes.Add([change]);
        run();
    }

    private void AppendTogether(ServiceHost one, ServiceHost other)
    {
        var (first, second) = (Plan(one, ChangeKind.Append, false), Plan(other, ChangeKind.Append, false));
        _changes.Add([first.Change, second.Change]);
        var step = new Step(first.Run);
        second.Run();
        _ = step.HasEnded(Timeout.InfiniteTimeSpan);
        if (step.Failure is { } failure)
            throw failure;
    }

    // Most changes are small and near the end, so that different hosts change the same block.
    private (FileChange Change, Action Run) Plan(ServiceHost host, ChangeKind kind, bool isImpatient)
    {
        int count = 1 + _prng.NextInt32(_prng.NextInt32(4) == 0 ? MostWriteBytes : 200);
        int from = _prng.NextInt32(PoolBytes - count);
        int offset = _prng.NextInt32(3) == 0
            ? _prng.NextInt32(_settled.Length + 1)
            : Math.Max(0, _settled.Length + 500 - _prng.NextInt32(2000));
        bool isWrite = kind is ChangeKind.Append or ChangeKind.Overwrite;
        string sync = isWrite ? new[] { "", ",fsync", ",fdatasync" }[_prng.NextInt32(3)] : "";
        string[] write =
        [
            "dd", "status=none", $"if={_scratch}.pool", "iflag=skip_bytes", $"skip={from}", $"bs={count}", "count=1",
            $"of={Path}", $"conv=notrunc,nocreat{sync}",
        ];
        string[] call = kind switch
        {
            ChangeKind.Append => [.. write, "oflag=append"],
            ChangeKind.Overwrite => [.. write, "oflag=seek_bytes", $"seek={offset}"],
            ChangeKind.Truncate => ["truncate", "-s", $"{offset}", Path],
            _ => ["fallocate", "--punch-hole", "-o", $"{offset}", "-l", $"{count}", Path],
        };
        string[] command = [.. Prefix(isImpatient), .. call];
        var change = new FileChange(host, kind, offset, isWrite ? _pool.AsMemory(from, count) : new byte[count]);
        return (change, Run);

        void Run()
        {
            change.Life = _site.Use(host, kind.ToString().ToLowerInvariant(), command);
            MarkSynced(sync.Length > 0 ? change.Life : null);
        }
    }

    private byte[]? Read(ServiceHost host)
    {
        if (_site.Use(host, "read", "dd", "status=none", "bs=1M", $"if={Path}", $"of={_scratch}.read") is null)
            return null;
        byte[] contents = File.ReadAllBytes($"{_scratch}.read");
        if (FindFault(contents) is not { } fault)
            return contents;

        // The other nodes can recover from the end of a mount before its daemon has exited.
        string history = string.Join("\n  ", _changes.SelectMany(static changes => changes));
        if (_site.Await(() => FindFault(contents) is null, LossTimeout))
            return contents;
        File.WriteAllBytes($"{_scratch}.settled", _settled);
        throw new SoakFailure(
            $"{Path} on {host.Name} {fault}. It had {_settled.Length} bytes before these changes:\n  {history}");
    }

    private string? FindFault(byte[] contents)
    {
        List<byte[]> versions = [_settled];
        foreach (var changes in _changes)
        {
            FileChange[][] orders = changes is [var one, var other] ? [changes, [other, one]] : [changes];
            versions = [.. versions.SelectMany(file => orders.SelectMany(order => Apply(file, order)))];
        }

        if (!versions.Exists(version => version.Length == contents.Length))
            return $"has {contents.Length} bytes, not {string.Join(" or ", versions.Select(v => v.Length).Distinct())}";
        int[] wrong = [.. Enumerable.Range(0, contents.Length)
            .Where(at => !versions.Exists(version => at < version.Length && version[at] == contents[at]))];
        return wrong.Length == 0
            ? null
            : $"has {wrong.Length} wrong bytes from {wrong[0]} to {wrong[^1]}, "
                + $"{wrong.Count(at => contents[at] == 0)} of them zeros";
    }
}
