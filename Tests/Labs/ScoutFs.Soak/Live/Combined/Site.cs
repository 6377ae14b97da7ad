using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;
using static System.FormattableString;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>What the actors of a combined run share: the hosts, the record of their calls, and the rules for how a
/// call may end. Thread-safe.</summary>
internal sealed class Site : IDisposable
{
    // A fault would end a hang, or explain it, so none begins once a call has waited this long.
    private static readonly TimeSpan Suspicious = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(25);

    private readonly LiveSoakOptions _options;
    private readonly Programs _programs = new() { WaitTimeout = TimeSpan.FromMinutes(10) };
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Lock _lock = new();
    private readonly LinkedList<(string What, TimeSpan Since)> _calls = [];
    private readonly StreamWriter _journal;
    private int _countSuspicions;
    private int _countDelays;
    private volatile bool _isEnding;
    private volatile bool _isUpgrading;

    public Site(LiveSoakOptions options, string place)
    {
        (_options, Place) = (options, place);
        Volume = new SoakVolume(place, "mnt/volume", options.Release.Scoutfs);
        _ = Directory.CreateDirectory(place);
        _journal = new StreamWriter($"{place}/calls.log") { AutoFlush = true };
    }

    /// <summary>The directory with images and logs.</summary>
    public string Place { get; }

    public SoakVolume Volume { get; }

    /// <summary>The same on every host.</summary>
    public string MountPoint => Volume.MountPoint;

    public string ArchiverConfiguration => $"{Place}/archiver.json";

    public List<ServiceHost> Hosts { get; } = [];

    public Tally Tally { get; } = new();

    public TimeSpan Elapsed => _watch.Elapsed;

    /// <summary>Actors finish what they are doing, and begin nothing new.</summary>
    public bool IsEnding { get => _isEnding; set => _isEnding = value; }

    /// <summary>Some hosts run an earlier release, which need not withstand killed applications.</summary>
    public bool IsUpgrading { get => _isUpgrading; set => _isUpgrading = value; }

    /// <summary>The call that has waited longest; null if none runs.</summary>
    public (string What, TimeSpan Since)? Oldest
    {
        get
        {
            lock (_lock)
                return _calls.First?.Value;
        }
    }

    private bool MustBeCalm => Volatile.Read(ref _countSuspicions) > 0 || Elapsed - Oldest?.Since > Suspicious;

    /// <summary>A random time.</summary>
    public static TimeSpan Between(Prng prng, double fromSeconds, double toSeconds) =>
        TimeSpan.FromSeconds(fromSeconds + ((toSeconds - fromSeconds) * prng.NextInt32(1000) / 1000));

    /// <summary>The words that kill the following program after a time.</summary>
    public static string[] Impatience(Prng prng, double toSeconds) =>
    [
        "timeout", "-s", prng.NextInt32(2) == 0 ? "KILL" : "INT",
        Invariant($"{Between(prng, 0.002, prng.NextInt32(4) == 0 ? 0.03 : toSeconds).TotalSeconds:f3}"),
    ];

    public bool Has(LivePart part) => !_options.Omitted.Contains(part) && !(part == LivePart.Signals && IsUpgrading);

    /// <summary>Writes a line to calls.log.</summary>
    public void Note(string text, bool isPrinted = false)
    {
        lock (_lock)
            _journal.WriteLine(Invariant($"{DateTime.Now:HH:mm:ss.fff} {text}"));
        if (isPrinted)
            Console.WriteLine(Invariant($"{Elapsed.TotalSeconds:f0} s: {text}"));
    }

    /// <summary>Sleeps, unless the run ends.</summary>
    /// <returns>Whether it continues.</returns>
    public bool Rest(TimeSpan time) => !Sleep(() => IsEnding, time);

    /// <summary>Sleeps, and then waits until the cluster may be disturbed.</summary>
    /// <returns>Whether the run continues.</returns>
    public bool RestUntilCalm(TimeSpan time)
    {
        _ = Rest(time);
        _ = Sleep(() => IsEnding || !MustBeCalm, TimeSpan.MaxValue);
        return !IsEnding;
    }

    /// <summary>Announces that commits are delayed from now on.</summary>
    public void BeginDelay() => _ = Interlocked.Increment(ref _countDelays);

    /// <summary>Sleeps, but only until commits are delayed, which is when killing a call is most likely to do harm.
    /// </summary>
    public void RestUntilDelay(TimeSpan time)
    {
        int before = Volatile.Read(ref _countDelays);
        _ = Sleep(() => IsEnding || Volatile.Read(ref _countDelays) != before, time);
    }

    /// <summary>Waits for an excuse for something that looks wrong. No fault begins meanwhile.</summary>
    public bool Await(Func<bool> isExcused, TimeSpan timeout)
    {
        _ = Interlocked.Increment(ref _countSuspicions);
        bool isSo = Sleep(isExcused, timeout);
        _ = Interlocked.Decrement(ref _countSuspicions);
        return isSo;
    }

    /// <summary>Runs something that <see cref="WaitJudge"/> watches.</summary>
    public T Watch<T>(string what, Func<T> call)
    {
        LinkedListNode<(string, TimeSpan)> entry;
        lock (_lock)
            entry = _calls.AddLast((what, Elapsed));
        try
        {
            return call();
        }
        finally
        {
            lock (_lock)
                _calls.Remove(entry);
        }
    }

    /// <summary>Waits until all hosts have mounted.</summary>
    public void AwaitMounts() => Watch(
        "mounting", () => Sleep(() => Hosts.TrueForAll(static host => host.Life is not null), TimeSpan.MaxValue));

    /// <summary>A random host; if possible, one that has a mount.</summary>
    public ServiceHost Pick(Prng prng, ServiceHost? except = null)
    {
        int first = prng.NextInt32(Hosts.Count);
        return Hosts.Skip(first).Concat(Hosts.Take(first)).Where(host => host != except)
            .OrderBy(static host => host.Life is null).First();
    }

    /// <summary>Runs a program, without watching or judging it.</summary>
    public CallResult Run(ServiceHost host, string[] command, Action<string>? onLine = null)
    {
        var output = new StringBuilder();
        try
        {
            _programs.Follow(OnLine, "nsenter", [.. host.Entry, .. command]);
            return new CallResult(0, output.ToString());
        }
        catch (ProgramFailure failure) when (failure.ExitCode > 0)
        {
            return new CallResult(failure.ExitCode, output.ToString());
        }

        void OnLine(string line)
        {
            _ = output.AppendLine(line);
            onLine?.Invoke(line);
        }
    }

    /// <summary>Runs an application, which may only be killed as it was told to, or fail with its mount.</summary>
    /// <returns>The mount that acknowledged everything; null if it is unknown how far the application got.</returns>
    public object? Use(ServiceHost host, string kind, params string[] command)
    {
        if (host.Life is not { } life)
            return null;
        var result = Call(host, kind, command);
        bool isKilled = command[0] == "timeout" && result.ExitCode is 124 or 128 + ServiceHost.SigKill;
        if (!result.IsDone && !isKilled && !host.MayFail(life))
            throw new SoakFailure($"{kind} failed on {host.Name}, whose mount lives on: {result.Output}");
        bool isDone = result.IsDone && host.Life == life;
        Tally.Add(kind, isDone ? Tally.Done : isKilled ? "killed" : "lost the mount");
        return isDone ? life : null;
    }

    /// <summary>Runs a command of the product, which may be refused with a reason.</summary>
    public CallResult Administer(ServiceHost host, string kind, string[] command, Action<string>? onLine = null)
    {
        var result = Call(host, kind, command, onLine);
        bool hasReason = result.ExitCode is 1 or 2 && !string.IsNullOrWhiteSpace(result.Output);
        if (!(result.IsDone || hasReason) || result.Output.Contains("internal error", StringComparison.Ordinal))
            throw new SoakFailure($"{kind} on {host.Name} has exited with {result.ExitCode}: {result.Output}");
        Tally.Add(kind, result.IsDone ? Tally.Done : "refused");
        return result;
    }

    /// <summary>Asks a node for its status.</summary>
    public CallResult StatusOf(ServiceHost host) => Run(host, [host.Release.Scoutfs, "status", "--json", MountPoint]);

    /// <inheritdoc/>
    /// <remarks>The journal stays open for the actors that a failure leaves behind.</remarks>
    public void Dispose()
    {
        IsEnding = true;
        _programs.KillAll();
        Hosts.ForEach(static host => host.Dispose());
    }

    private bool Sleep(Func<bool> isOver, TimeSpan timeout)
    {
        for (var start = Elapsed; !isOver(); Thread.Sleep(Poll))
        {
            if (Elapsed - start >= timeout)
                return false;
        }

        return true;
    }

    private CallResult Call(ServiceHost host, string kind, string[] command, Action<string>? onLine = null)
    {
        var start = Elapsed;
        string words = string.Join(' ', command).Replace(Place, ".", StringComparison.Ordinal).ReplaceLineEndings("; ");
        var result = Watch($"{kind} on {host.Name}", () => Run(host, command, onLine));
        Note(Invariant($"{host.Name}: exit {result.ExitCode} after {(Elapsed - start).TotalSeconds:f3} s: {words}")
            + $"\n{result.Output}".TrimEnd().ReplaceLineEndings("\n    "));
        return result;
    }
}
