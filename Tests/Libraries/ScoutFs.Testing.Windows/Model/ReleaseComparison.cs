using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;

namespace ScoutFs.Testing.Windows.Model;

/// <summary>Makes the same random calls in two folders of one node, while an agent on any node keeps releasing the
/// files of one. The results may differ only in time and in the offline attributes.</summary>
/// <remarks>The seed decides the calls, the nodes, the store's speed and whether the program's waits are limited. Up to
/// four calls block threads of the pool.</remarks>
internal sealed class ReleaseComparison
{
    private const int KeptCalls = 60;

    // Far more than the blocks of all files: a request is listed for a moment after its block has arrived.
    private const int MaxRecallsPerStep = 10_000;

    private readonly Queue<string> _calls = new();
    private readonly Prng _prng;
    private readonly PacedClock _clock;
    private readonly ComparedDrive _node;
    private readonly ModelArchive _archive;
    private readonly ProgramFolder _online;
    private readonly ProgramFolder _released;
    private readonly string _store;
    private readonly string _title;
    private bool _hasRecalled;

    /// <param name="nodes">A <see cref="DriveCluster"/>.</param>
    /// <param name="seed">The seed.</param>
    /// <param name="clock">The clock of its front ends. It limits the time of each call, apart from recalls.</param>
    public ReleaseComparison(IReadOnlyList<ComparedDrive> nodes, ulong seed, PacedClock clock)
    {
        (_prng, _clock) = (new Prng(seed), clock);
        _node = nodes[_prng.NextInt32(nodes.Count)];
        var agent = nodes[_prng.NextInt32(nodes.Count)];
        (_store, bool isSlow, var caller) = (seed % 3) switch
        {
            0 => ("slow store", true, SimulatedDrive.System),
            1 => ("fast store", false, SimulatedDrive.Stranger),
            _ => ("fast store without a timeout", false, SimulatedDrive.System),
        };
        var kernel = new NtCalls(_node.Mount.Host) { Caller = caller };
        _archive = new ModelArchive(agent, clock, isSlow);
        _online = new ProgramFolder(kernel, $"online{seed}");
        _released = new ProgramFolder(kernel, $"released{seed}");
        _title = $"Seed {seed}, {_store}, agent on {(agent == _node ? "the same" : "another")} node";
    }

    /// <summary>The number of calls, by kind and result.</summary>
    public SortedDictionary<string, long> Counts { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The number of calls so far.</summary>
    public int CallCount { get; private set; }

    /// <summary>Makes at least this many calls. Blocks.</summary>
    /// <exception cref="InvalidDataException">A result differs, or a call hangs.</exception>
    public void Run(int calls)
    {
        try
        {
            Compare(ProgramFolder.Create());
            Array.ForEach(ProgramFolder.Names, name => Compare(ProgramFolder.Save(name, _prng)));
            while (CallCount < calls)
                Step();
            for (int slot = 0; slot < ProgramFolder.Slots; slot++)
                Compare(ProgramFolder.Close(slot));
            Array.ForEach(ProgramFolder.Names, name => Compare(ProgramFolder.Load(name)));
            if (!_hasRecalled)
                throw new InvalidDataException("No call has met a released file.");
        }
        catch (Exception exception) when (exception is TimeoutException or InvalidDataException)
        {
            throw new InvalidDataException($"{_title}:\n{string.Join('\n', _calls)}\n{exception.Message}", exception);
        }
    }

    private void Step()
    {
        string name = ProgramFolder.Names[_prng.NextInt32(ProgramFolder.Names.Length)];
        int slot = _prng.NextInt32(ProgramFolder.Slots), keptBlocks = _prng.NextInt32(4) / 3;
        if (_prng.NextInt32(2) == 0 && _archive.TryRelease($"{_released.Name}/{name}", keptBlocks))
            Note("release", $"release {name} from block {keptBlocks}");
        if (_prng.NextInt32(3) != 0)
        {
            Compare(_online.PickChange(slot, name, _prng));
            return;
        }

        Compare([.. Enumerable.Range(slot, 1 + _prng.NextInt32(4)).Select(
            next => _online.PickCommuting(next % ProgramFolder.Slots, name, _prng))]);
    }

    private void Compare(params FolderCall[] calls)
    {
        string[] expected = _online.Oplocks.Contains(OplockLevel.Batch)
            ? RunTogether(_online, calls)
            : _clock.Promptly(() => Array.ConvertAll(calls, call => call.Run(_online)));
        foreach (var (i, (kind, arguments, _)) in calls.Index())
            Note($"{kind} {expected[i].Split(' ')[0]}", $"{(i > 0 ? "  and " : "")}{kind} {arguments}: {expected[i]}");
        string[] actual = RunTogether(_released, calls);
        CallCount += calls.Length;
        _node.Kernel.WaitForCloses();
        if (!actual.SequenceEqual(expected))
            throw new InvalidDataException($"The released files answered: {string.Join("; ", actual)}.");
        if (!_online.Oplocks.SequenceEqual(_released.Oplocks))
        {
            throw new InvalidDataException(
                $"The oplocks are {string.Join(' ', _released.Oplocks)}, not {string.Join(' ', _online.Oplocks)}.");
        }
    }

    private string[] RunTogether(ProgramFolder folder, FolderCall[] calls)
    {
        string[] results = new string[calls.Length];
        bool mayBreak = folder.Oplocks.Contains(OplockLevel.Batch);
        var all = Task.WhenAll(calls.Select((call, i) => Task.Run(() => results[i] = call.Run(folder))));
        for (int recalls = 0; !all.IsCompleted; recalls++)
        {
            if (recalls == MaxRecallsPerStep)
                throw new InvalidDataException("A call keeps waiting although its data was staged.");
            var nextWait = _node.Fs.NextWaitAsync();
            if (mayBreak)
                _clock.Until(HasProgress);
            else if (!HasProgress())
                _clock.UntilAny(all, nextWait);
            if (_archive.FindWanted(_node) is not var (ino, block))
                continue;
            Note($"recall from a {_store}", $"  recall of block {block} of inode {ino}");
            _archive.Recall(ino, block);
            _hasRecalled = true;
        }

        return all.Exception is { } failure ? throw new InvalidDataException($"{failure}") : results;

        bool HasProgress()
        {
            folder.AcknowledgeBreaks();
            return all.IsCompleted || _archive.FindWanted(_node) is not null;
        }
    }

    private void Note(string kind, string text)
    {
        Counts[$"released: {kind}"] = Counts.GetValueOrDefault($"released: {kind}") + 1;
        _calls.Enqueue(text);
        if (_calls.Count > KeptCalls)
            _ = _calls.Dequeue();
    }
}
