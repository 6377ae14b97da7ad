using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archive;

/// <summary>An archive agent. It learns of changes only from the change feed, accepts a copy if data_version is the
/// same before and after, releases files that it has copied, and stages files that have waiters. It works on the first
/// node but polls all nodes for waiters, because each node knows only its own.</summary>
internal sealed class ArchiveAgent(Board board, string[] directories, string archive, ulong seed, Abilities abilities)
{
    private const int CountServers = 2;
    private const int WalksPerPrune = 500;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly CopyStore _store = new(archive);
    private long _countWalks;

    /// <summary>Runs until the board says otherwise, or the node is dead.</summary>
    public void Run()
    {
        // Those who bring data back end last: the others may wait for it.
        bool isOver = false;
        var servers = new List<Thread>();
        for (int i = 0; i < CountServers * directories.Length; i++)
            servers.Add(Start(Serve, directories[i / CountServers], i, () => !Volatile.Read(ref isOver)));
        var others = new List<Thread>();
        bool MayGoOn() => board.AgentPhase is Phase.Working or Phase.Dying && board.IsWatched;
        foreach (var duty in new Action<AgentThread>[] { Follow, Release, Audit })
            others.Add(Start(duty, directories[0], servers.Count + others.Count, MayGoOn));
        foreach (var thread in others)
            thread.Join();
        Volatile.Write(ref isOver, true);
        foreach (var thread in servers)
            thread.Join();
    }

    private Thread Start(Action<AgentThread> duty, string directory, int index, Func<bool> mayGoOn)
    {
        var thread = new Thread(() =>
        {
            using var own = new AgentThread(board, directory, _store, new Prng(seed + (ulong)index));
            try
            {
                own.Open();
                while (mayGoOn())
                    duty(own);
                own.Close();
            }
            catch (StoppedException)
            {
                // The node is dead, or somebody has found a failure.
            }
        });
        thread.Start();
        return thread;
    }

    // Looks for changes, and copies what has changed. One thread, so that the position never goes ahead of the copies.
    private void Follow(AgentThread own)
    {
        long from = _store.Position + 1;
        long to = own.CommittedSeq();
        if (to < from)
        {
            Thread.Sleep(Pause);
            return;
        }

        foreach (long ino in own.Changed(from, to))
            own.Copy(ino, mayRepeat: false);
        _store.Position = to;
        board.Position = to;
        if (++_countWalks % WalksPerPrune == 0)
            _store.Prune(own.LiveInodes());
    }

    private void Release(AgentThread own)
    {
        Thread.Sleep(own.Prng.NextInt32(20));
        if (board.Calm % 2 == 0 && abilities.Has(Act.Release))
            own.ReleaseAny(mayGoBehind: abilities.Has(Act.ReleaseBehind));
    }

    // Copies again what there is a copy of: the version says that nothing else can be in it.
    private void Audit(AgentThread own)
    {
        Thread.Sleep(own.Prng.NextInt32(40));
        if (board.Calm % 2 == 0 && abilities.Has(Act.VoidCopy))
            own.CopyAnyAgain();
    }

    private void Serve(AgentThread own)
    {
        // Only programs expect errors.
        bool mayRefuse = board.Phase == Phase.Working && abilities.Has(Act.DataWaitErr);
        if (!own.ServeWaiters(mayRefuse, mayMove: abilities.Has(Act.MoveBlocks)))
            Thread.Sleep(Pause);
    }
}
