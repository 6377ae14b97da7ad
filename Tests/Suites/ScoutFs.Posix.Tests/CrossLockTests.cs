using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Syscalls;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>flock, POSIX and OFD locks on three mounts of one volume.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class CrossLockTests : ClusterFixture
{
    private const int Creating = (int)(O_CREAT | O_RDWR);
    private const int ExclusiveNow = Locking.Exclusive | Locking.NoWait;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private int _fileCount;
    private string _name = "";

    [SetUp]
    public void NameFile() => _name = $"file{++_fileCount}";

    [Test]
    public void Calls_AtRandom_ReturnWhatALocalFilesystemDoes([Values] bool closes)
    {
        string local = Path.GetTempFileName();
        int[] nodes = [0, 0, 1, 2];
        Peer[] peers = [.. nodes.Select(static _ => new Peer())];
        try
        {
            var prng = new Prng(closes ? 1UL : 2);
            var seen = new HashSet<Errno>();
            for (int i = 0; i < 2 * peers.Length; i++)
                OpenBoth(i / 2, i % 2);
            for (int call = 0; call < TestSize.Of(300, 800); call++)
            {
                var (process, file) = (prng.NextInt32(peers.Length), prng.NextInt32(2));
                var peer = peers[process];
                if (closes && prng.NextInt32(15) == 0)
                {
                    peer.Call("close", $"local{file}").Ok();
                    peer.Call("close", $"cluster{file}").Ok();
                    OpenBoth(process, file);
                    continue;
                }

                object[] words = Draw(prng);
                var expected = Ask(peer, $"local{file}", words);
                var actual = Ask(peer, $"cluster{file}", words);

                // close(2) does not wait for RELEASE, so another node may find the locks of an open file a bit longer.
                var watch = Stopwatch.StartNew();
                while (closes && actual != expected && actual.Error != OK && watch.Elapsed < WaitTimeout)
                    actual = Ask(peer, $"cluster{file}", words);
                Assert.That(actual, Is.EqualTo(expected), $"call {call}: {string.Join(' ', words)}");
                _ = seen.Add(actual.Error);
            }

            Assert.That(seen, Is.EquivalentTo(new[] { OK, EAGAIN }));
        }
        finally
        {
            Array.ForEach(peers, static peer => peer.Dispose());
            File.Delete(local);
        }

        void OpenBoth(int process, int file)
        {
            peers[process].Call("open", $"local{file}", local, Creating).Ok();
            peers[process].Call("open", $"cluster{file}", PathOn(nodes[process]), Creating).Ok();
        }
    }

    [Test]
    public void GetLock_OfAProcess_NamesItOnlyOnItsOwnNode()
    {
        using Peer peer = OpenPeer(0);
        using OpenFile here = Open(0), there = Open(1);
        peer.Call("lock", "f", Locking.Write, 10, 0, "").Ok();
        RangeLock near = here.FindConflict(Locking.Read, 0, 0), far = there.FindConflict(Locking.Read, 0, 0);
        Assert.That((near.Type, near.Start, near.Count, near.Process), Is.EqualTo((Locking.Write, 10L, 0L, peer.Id)));
        Assert.That((far.Type, far.Start, far.Count, far.Process), Is.EqualTo((Locking.Write, 10L, 0L, 0)));
    }

    [Test]
    public void Wait_ForAnotherNode_EndsWithItsProcessAndFindsItsData([Values] bool isKilled)
    {
        using Peer holder = OpenPeer(1), waiter = OpenPeer(2);
        holder.Call("lock", "f", Locking.Write, 0, 0, "").Ok();
        holder.Call("write", "f", 0, "old").Ok();
        waiter.Call("read", "f", 0, 3).Ok();
        waiter.Begin("lock", "f", Locking.Read, 0, 1, "waits");
        holder.Call("write", "f", 0, "newer").Ok();
        Assert.That(waiter.HasAnswered, Is.False);
        if (isKilled)
            holder.Kill(seconds: 60);
        else
            holder.Call("lock", "f", Locking.None, 0, 0, "").Ok();
        waiter.End().Ok();
        waiter.Call(out string seen, "read", "f", 0, 9).Ok();
        Assert.That(seen, Is.EqualTo("newer"));
    }

    [Test]
    public void Waits_ForEachOther_EndInOneDeadlockError([Values(0, 1)] int node)
    {
        using Peer first = OpenPeer(0), second = OpenPeer(node);
        first.Call("lock", "f", Locking.Write, 0, 1, "").Ok();
        second.Call("lock", "f", Locking.Write, 1, 1, "").Ok();
        first.Begin("lock", "f", Locking.Write, 1, 1, "waits");
        second.Begin("lock", "f", Locking.Write, 0, 1, "waits");
        Assert.That(SpinWait.SpinUntil(() => first.HasAnswered || second.HasAnswered, WaitTimeout), Is.True);
        var (loser, winner) = first.HasAnswered ? (first, second) : (second, first);
        loser.End().Is(EDEADLK);
        loser.Call("close", "f").Ok();
        winner.End().Ok();
    }

    // flock(1) times out by a signal.
    [Test]
    public void Wait_InterruptedByASignal_LeavesNoLock([Values(0, 1)] int node)
    {
        using OpenFile holder = Open(0), other = Open(2);
        holder.Flock(ExclusiveNow).Ok();
        int code = OtherProgram.Run("flock", "--timeout", "0.2", "--conflict-exit-code", "9", PathOn(node), "true");
        Assert.That(code, Is.EqualTo(9));
        holder.Flock(Locking.Unlock).Ok();
        other.Flock(ExclusiveNow).Ok();
    }

    // The child that takes the lock exits, and the shell keeps the open file.
    [Test]
    public void Flock_OfAnInheritedDescriptor_LastsUntilItsLastClose() => Assert.That(
        OtherProgram.Run(
            "sh", "-ec", "exec 9>\"$0\"; flock 9; flock -n \"$1\" true && exit 1; exec 9>&-; flock -w 50 \"$1\" true",
            PathOn(0), PathOn(1)),
        Is.Zero);

    // The kernel gives the next open file the same owner ID, and may deliver its request before the RELEASE.
    [Test]
    public void Flock_RightAfterACloseOnAnotherNode_IsGranted()
    {
        for (int round = 0; round < TestSize.Of(60, 150); round++)
        {
            using OpenFile next = Roots[round % 2].Open(_name, O_CREAT | O_RDWR);
            using (OpenFile holder = Roots[2].Open(_name))
                holder.Flock(Locking.Exclusive).Ok();
            next.Flock(ExclusiveNow).Ok($"round {round}");
        }
    }

    [Test]
    public void Locks_OfAFileThatIsReopenedAtOnce_BelongToTheNewOne()
    {
        using OpenFile other = Open(0);
        for (int round = 0; round < 100; round++)
        {
            using OpenFile file = Open(0);
            file.LockOpenFile(Locking.Write, round, 1).Ok();
            file.Flock(Locking.Exclusive).Ok();
            other.Flock(ExclusiveNow).Is(EAGAIN);
            RangeLock found = other.FindConflict(Locking.Write, round, 1);
            Assert.That((found.Type, found.Start, found.Count), Is.EqualTo((Locking.Write, (long)round, 1L)));
        }
    }

    [Test]
    public async Task Node_ThatCrashesAndReturnsWithLocalLocks_LosesItsLockAndIgnoresOthers()
    {
        using Peer holder = OpenPeer(2), waiter = OpenPeer(1);
        holder.Call("flock", "f", ExclusiveNow).Ok();
        waiter.Begin("flock", "f", Locking.Exclusive);
        await RestartAsync(2, Cluster.CrashAsync, ",file_locks=local");
        waiter.End().Ok();
        using (OpenFile first = Open(2), second = Open(2))
        {
            first.Flock(ExclusiveNow).Ok();
            second.Flock(ExclusiveNow).Is(EAGAIN);
        }

        await RestartAsync(2, Cluster.EndAsync);
    }

    private static object[] Draw(Prng prng)
    {
        int type = prng.NextInt32(2) == 0 ? Locking.None : prng.NextInt32(2);
        var (start, count) = (prng.NextInt32(24), prng.NextInt32(type == Locking.None ? 20 : 6));
        return prng.NextInt32(7) switch
        {
            0 => ["flock", Locking.NoWait | (type == Locking.None ? Locking.Unlock : type + 1)],
            1 or 2 => ["lock", type, start, count, ""],
            3 or 4 => ["ofd", type, start, count],

            // Only one lock can conflict with reading a byte, so the whole answer is determined.
            5 => ["getlk", Locking.Read, start, 1, prng.NextInt32(2) == 0 ? "ofd" : ""],
            _ => ["getlk", Locking.Write, start, count, prng.NextInt32(2) == 0 ? "ofd" : ""],
        };
    }

    // A conflict that F_GETLK finds counts as EAGAIN.
    private static (Errno Error, string Holder) Ask(Peer peer, string file, object[] words)
    {
        Result result = peer.Call(out string holder, [words[0], file, .. words[1..]]);
        return holder.Length == 0 ? (result.Error, "") : (EAGAIN, words[1] is Locking.Read ? holder : "");
    }

    private string PathOn(int node) => Path.Combine(Cluster.PlaceOf(node), _name);

    private OpenFile Open(int node) => Roots[node].Open(_name, O_CREAT | O_RDWR);

    private Peer OpenPeer(int node)
    {
        var peer = new Peer();
        peer.Call("open", "f", PathOn(node), Creating).Ok();
        return peer;
    }
}
