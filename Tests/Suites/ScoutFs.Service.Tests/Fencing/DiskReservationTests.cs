using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Devices;
using ScoutFs.Devices.Reservations;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Fencing;

namespace ScoutFs.Service.Tests.Fencing;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class DiskReservationTests
{
    private const ulong A = 0xaaaa;
    private const ulong B = 0xbbbb;
    private const ulong C = 0xcccc;

    private readonly ReservableDisk _disk = new();

    [Test]
    public void Register_First_LetsOnlyRegisteredMachinesWrite()
    {
        _ = Join("a", A);
        _ = Join("b", B);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(_disk.Reservation, Is.EqualTo((A, PersistentReserve.WriteRegistrantsOnly)));
            Assert.That(_disk.TakesWriteFrom("b"), Is.True);
            Assert.That(_disk.TakesWriteFrom("c"), Is.False);
        }
    }

    [Test]
    public void Register_SeveralPaths_RegistersEach()
    {
        var reservation = new DiskReservation("disk", [_disk.Connect("a1"), _disk.Connect("a2")], A);
        Assert.That(reservation.Register(), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        Assert.That(_disk.TakesWriteFrom("a1") && _disk.TakesWriteFrom("a2"), Is.True);
        Assert.That(Join("b", B).Fence(A).IsHeld, Is.True);
        Assert.That(_disk.TakesWriteFrom("a1") || _disk.TakesWriteFrom("a2"), Is.False);
    }

    [Test]
    public void Fence_KeysAreTruncated_FailsUntilTheyAreComplete([Values(0, 8, 16, 23)] int replyBytes)
    {
        var path = new MiscountingPath(_disk.Connect("a"));
        var reservation = new DiskReservation("disk", [path], A);
        Assert.That(reservation.Register().IsHeld, Is.True);
        _ = Join("b", B);

        path.KeyBytes = replyBytes;
        var answer = reservation.Fence(B);
        Assert.That(answer.State, Is.EqualTo(ReservationState.Failed));
        Assert.That(answer.Text, Does.Contain("truncated"));

        path.KeyBytes = null;
        Assert.That(reservation.Fence(B).IsHeld, Is.True);
        Assert.That(_disk.TakesWriteFrom("b"), Is.False);
    }

    [Test]
    public void Fence_KeysAreTruncatedWithoutAResidual_Fails([Values(8, 16)] int replyBytes)
    {
        var path = new MiscountingPath(_disk.Connect("a")) { HasResidual = false };
        var reservation = new DiskReservation("disk", [path], A);
        Assert.That(reservation.Register().IsHeld, Is.True);
        _ = Join("b", B);

        path.KeyBytes = replyBytes;
        var answer = reservation.Fence(B);
        Assert.That(answer.State, Is.EqualTo(ReservationState.Failed));
        Assert.That(answer.Text, Does.Contain("truncated"));
    }

    [Test]
    public void Fence_TransportReportsNoResidual_Works([Values(0, 600)] int others)
    {
        var path = new MiscountingPath(_disk.Connect("a")) { HasResidual = false };
        var reservation = new DiskReservation("disk", [path], A);
        Assert.That(reservation.Register().IsHeld, Is.True);
        for (int i = 1; i <= others; i++)
            _ = Join($"other{i}", (ulong)i + C);
        _ = Join("b", B);

        Assert.That(reservation.Fence(B).IsHeld, Is.True);
        Assert.That(_disk.TakesWriteFrom("b"), Is.False);
    }

    [Test]
    public void Register_APathIsBroken_WorksAndWarns()
    {
        _ = _disk.Broken.Add("a1");
        var answer = new DiskReservation("disk", [_disk.Connect("a1"), _disk.Connect("a2")], A).Register();
        Assert.That(answer.IsHeld, Is.True);
        Assert.That(answer.Text, Does.Contain("a1: it does not answer").And.Contain("mount again"));
    }

    [Test]
    public void Register_AfterACrash_ReplacesTheMachinesOldKey()
    {
        _ = Join("a", A);
        _ = Join("a", C);
        Assert.That(_disk.Keys, Is.EqualTo(new[] { C }));
        Assert.That(_disk.Reservation?.Key, Is.EqualTo(C));
    }

    [Test]
    public void Leave_AfterTheFencerHasCrashedAndMountedAgain_KeepsTheFencedHostOut()
    {
        var crashed = Join("a", A);
        _ = Join("b", B);
        Assert.That(crashed.Fence(B).IsHeld, Is.True);
        Assert.That(Join("a", C).Leave().IsHeld, Is.True);
        Assert.That(_disk.TakesWriteFrom("b"), Is.False);

        Assert.That(Join("a", A).Leave().IsHeld, Is.True);
        Assert.That(_disk.Keys, Is.Empty);
    }

    [Test]
    public void Register_AfterTheFencerHasCrashedAndOneCommandFails_KeepsTheFencedHostOut([Range(0, 6)] int at)
    {
        var crashed = Join("a", A);
        _ = Join("b", B);
        Assert.That(crashed.Fence(B).IsHeld, Is.True);
        FailAt(at, "a");

        var next = new DiskReservation("disk", [_disk.Connect("a")], C);
        if (next.Register().IsHeld)
            Assert.That(next.Leave().IsHeld, Is.True);
        Assert.That(Join("d", 0xdddd).Leave().IsHeld, Is.True);

        Assert.That(_disk.TakesWriteFrom("b"), Is.False);
    }

    [Test]
    public void Register_OverTheFencersKeyAndOneCommandFails_KeepsTheFencedHostOut([Range(0, 7)] int at)
    {
        LeaveAfterFencingB();
        FailAt(at, "a");
        var next = new DiskReservation("disk", [_disk.Connect("a")], C);
        bool isRegistered = next.Register().IsHeld;
        _disk.Before = _ => _disk.Broken.Clear();
        if (isRegistered)
            Assert.That(next.Leave(hasMounted: false).IsHeld, Is.True);
        Assert.That(Join("d", 0xdddd).Leave().IsHeld, Is.True);

        Assert.That(_disk.TakesWriteFrom("b"), Is.False);
    }

    [Test]
    public async Task Leave_AfterAFailedMount_PutsTheFencersKeyBack([Values] bool isDataRefused)
    {
        LeaveAfterFencingB();
        var data = new ReservableDisk();
        if (isDataRefused)
            data.ReserveFor("x", 77, type: 3);
        await using var fence = new ReservationFence(
            new DiskReservation("meta", [_disk.Connect("a")], C),
            new DiskReservation("data", [data.Connect("a")], C),
            TimeProvider.System,
            new ListLog());
        var joining = fence.JoinAsync([], CancellationToken.None);
        await joining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.That(joining.IsFaulted, Is.EqualTo(isDataRefused));
        if (!isDataRefused)
            await fence.LeaveAsync(hasMounted: false);

        Assert.That(_disk.Keys, Is.EqualTo(new[] { DiskReservation.KeptKey }));
        Assert.That(_disk.TakesWriteFrom("b"), Is.False);
        Assert.That(data.Keys, Has.Count.EqualTo(isDataRefused ? 1 : 0));
    }

    [Test]
    public void Leave_AfterAFenceWhoseReplyWasLost_KeepsTheFencedHostOut()
    {
        var a = new DiskReservation("disk", [new PreemptReplyLosingPath(_disk.Connect("a"))], A);
        Assert.That(a.Register().IsHeld, Is.True);
        _ = Join("b", B);
        Assert.That(a.Fence(B).State, Is.EqualTo(ReservationState.Failed));
        Assert.That(a.Fence(B).IsHeld && a.Leave().IsHeld, Is.True);

        Assert.That(_disk.Keys, Is.EqualTo(new[] { DiskReservation.KeptKey }));
        Assert.That(_disk.TakesWriteFrom("b"), Is.False);
    }

    [Test]
    public void Leave_AfterAFailedMountOfAnotherHost_AddsNoFencersKey()
    {
        LeaveAfterFencingB();
        Assert.That(Join("c", C).Leave(hasMounted: false).IsHeld, Is.True);
        Assert.That(_disk.Keys, Is.EqualTo(new[] { DiskReservation.KeptKey }));
    }

    [Test]
    public void Register_DiskForgetsWithoutPower_Works()
    {
        var disk = new ReservableDisk { IsLasting = false };
        Assert.That(new DiskReservation("disk", [disk.Connect("a")], A).Register().IsHeld, Is.True);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Join_DiskWithoutAptpl_Warns(bool isLasting)
    {
        var disk = new ReservableDisk { IsLasting = isLasting };
        using var data = new DiskReservation("data", [disk.Connect("a")], A);
        Assert.That(data.ProbePersistence(), Is.EqualTo(isLasting));
        var log = new ListLog();
        await using var fence = new ReservationFence(
            new DiskReservation("meta", [_disk.Connect("a")], A), data, TimeProvider.System, log);
        await fence.JoinAsync([], CancellationToken.None);
        Assert.That(fence.Warnings, Has.Exactly(isLasting ? 0 : 1).Items.And.All.StartsWith("data does not keep"));
        Assert.That(log.Lines, Has.Exactly(isLasting ? 0 : 1).Contains("(APTPL)"));
        Assert.That((await fence.CheckAsync(B, "", CancellationToken.None)).Verdict, Is.EqualTo(FenceVerdict.Verified));
        disk.Restart();
        Assert.That((await fence.CheckAsync(B, "", CancellationToken.None)).Verdict, Is.EqualTo(FenceVerdict.Failed));
    }

    [TestCase("restart", "has restarted and lost all reservations")]
    [TestCase("restart and another mount", "has restarted, and no longer has this node's registration")]
    [TestCase("clear", "has lost all reservations, or an administrator cleared them")]
    [TestCase("fence", "it was fenced")]
    public void Poll_KeyIsMissing_NamesTheCause(string cause, string expected)
    {
        var (a, b) = (Join("a", A), Join("b", B));
        Assert.That(a.Poll().IsHeld, Is.True);
        if (cause.StartsWith("restart", StringComparison.Ordinal))
            _disk.Restart();
        else
            _ = cause == "clear" ? b.Clear() : b.Fence(A);
        if (cause.EndsWith("mount", StringComparison.Ordinal))
            _ = Join("c", C);
        var answer = a.Poll();
        Assert.That(answer.State, Is.EqualTo(ReservationState.Lost));
        Assert.That(answer.Text, Does.Contain(expected));
        Assert.That(answer.Text.StartsWith("The array", StringComparison.Ordinal), Is.EqualTo(cause != "fence"));
    }

    [Test]
    public void Register_DiskWithoutReservations_SaysSo()
    {
        var disk = new ReservableDisk { IsReservable = false };
        var answer = new DiskReservation("disk 7", [disk.Connect("a")], A).Register();
        Assert.That(answer.State, Is.EqualTo(ReservationState.Impossible));
        Assert.That(answer.Text, Is.EqualTo(
            "disk 7 does not support persistent reservations (illegal request, 20h/00h)."));
    }

    [Test]
    public void Register_ReservedByOtherSoftware_SaysSo()
    {
        _disk.ReserveFor("x", 77, type: 3);
        var answer = new DiskReservation("disk", [_disk.Connect("a")], A).Register();
        Assert.That(answer.State, Is.EqualTo(ReservationState.Impossible));
        Assert.That(answer.Text, Does.Contain("reserved by another program (type 3)"));
    }

    [Test]
    public void Register_FailsAfterTheKeyWasRegistered_RemovesIt()
    {
        // Other software reserves the disk once this host has registered.
        _disk.Before = _ =>
        {
            if (_disk.Keys.Contains(A))
                _disk.ReserveFor("x", 77, type: 3);
        };
        Assert.That(new DiskReservation("disk", [_disk.Connect("a")], A).Register().IsHeld, Is.False);
        Assert.That(_disk.Keys, Is.EqualTo(new[] { 77UL }));
    }

    [Test]
    public void Register_ReservedByOtherSoftwareOnThisHost_LeavesItsKey()
    {
        _disk.ReserveFor("a", 77, type: 3);
        Assert.That(new DiskReservation("disk", [_disk.Connect("a")], A).Register().IsHeld, Is.False);
        Assert.That(_disk.Reservation?.Key, Is.EqualTo(77));
    }

    [Test]
    public void Register_ReservedByOtherSoftwareOnThisHostAndOneReadFails_LeavesItsKey([Range(0, 2)] int at)
    {
        _disk.ReserveFor("a", 77, type: 3);
        FailAt(at, "a");
        Assert.That(new DiskReservation("disk", [_disk.Connect("a")], A).Register().IsHeld, Is.False);
        Assert.That(_disk.Reservation?.Key, Is.EqualTo(77));
    }

    [Test]
    public void Look_KeyReturnsAfterTheFenceWasSeen_StaysLost()
    {
        var dsm = _disk.ConnectThroughDsm("a");
        var a = new DiskReservation("disk", [dsm], A);
        Assert.That(a.Register().IsHeld && Join("b", B).Fence(A).IsHeld, Is.True);
        Assert.That(a.Poll().State, Is.EqualTo(ReservationState.Lost));
        dsm.RestorePath("a");
        Assert.That((a.Poll().State, a.Fence(B).State), Is.EqualTo((ReservationState.Lost, ReservationState.Lost)));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void Fence_Holder_IsRefusedFromThenOn(bool canAbort)
    {
        var disk = new ReservableDisk { CanAbort = canAbort };
        var a = Join("a", A, disk);
        var b = Join("b", B, disk);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(b.Fence(A), Is.EqualTo(new ReservationResult(ReservationState.Held)));
            Assert.That(b.CannotAbort, Is.Not.EqualTo(canAbort));
            Assert.That(disk.TakesWriteFrom("a"), Is.False);
            Assert.That(disk.Reservation?.Key, Is.EqualTo(B));
            Assert.That(a.Poll().State, Is.EqualTo(ReservationState.Lost));
            Assert.That(a.Fence(B).State, Is.EqualTo(ReservationState.Lost), "the victim fences nobody");
            Assert.That(disk.TakesWriteFrom("b"), Is.True);
        }
    }

    [Test]
    public void Fence_Again_IsTheSame()
    {
        _ = Join("a", A);
        var b = Join("b", B);
        var c = Join("c", C);
        Assert.That(b.Fence(A).IsHeld && b.Fence(A).IsHeld && c.Fence(A).IsHeld, Is.True);
        Assert.That(_disk.Keys, Is.EquivalentTo(new[] { B, C }));
    }

    [Test]
    public void Fence_ByTwoAtATime_WorksForBoth([Range(0, 4)] int at)
    {
        _ = Join("a", A);
        var b = Join("b", B);
        var c = Join("c", C);
        MeetAt(at, () => Assert.That(c.Fence(A).IsHeld, Is.True));
        Assert.That(b.Fence(A).IsHeld, Is.True);
        Assert.That(_disk.Keys, Is.EquivalentTo(new[] { B, C }));
        Assert.That(_disk.Reservation, Is.Not.Null);
    }

    [Test]
    public void Fence_EachOther_OneWins([Range(0, 4)] int at)
    {
        var a = Join("a", A);
        var b = Join("b", B);
        bool isAFenced = false;
        MeetAt(at, () => isAFenced = b.Fence(A).IsHeld);
        bool isBFenced = a.Fence(B).IsHeld;
        Assert.That(isAFenced ^ isBFenced, Is.True);
        Assert.That(_disk.Keys, Is.EqualTo(new[] { isAFenced ? B : A }));
    }

    [Test]
    public void Fence_DiskDoesNotAnswer_IsNotCertain()
    {
        _ = Join("a", A);
        var b = Join("b", B);
        _ = _disk.Broken.Add("b");
        Assert.That(b.Fence(A).State, Is.EqualTo(ReservationState.Failed));
    }

    [Test]
    public void Leave_Holder_KeepsTheDiskReservedUntilAnotherTakesOver()
    {
        var a = Join("a", A);
        var b = Join("b", B);
        Assert.That(a.Leave().IsHeld, Is.True);
        Assert.That(_disk.TakesWriteFrom("c"), Is.False);
        Assert.That(b.Poll().IsHeld, Is.True);
        Assert.That(_disk.Keys, Is.EqualTo(new[] { B }));
        Assert.That(_disk.Reservation?.Key, Is.EqualTo(B));
        Assert.That(b.Leave().IsHeld, Is.True);
        Assert.That(_disk.Keys, Is.Empty);
        Assert.That(_disk.Reservation, Is.Null);
    }

    [Test]
    public void Leave_Together_FreesTheDisk([Range(0, 4)] int at, [Values] bool isHolderFirst)
    {
        var a = Join("a", A);
        var b = Join("b", B);
        var (first, second) = isHolderFirst ? (a, b) : (b, a);
        MeetAt(at, () => Assert.That(second.Leave().IsHeld, Is.True));
        Assert.That(first.Leave().IsHeld, Is.True);
        _disk.Before = static _ => { };
        Assert.That(_disk.Keys, Is.Empty);
        Assert.That(_disk.Reservation, Is.Null);
    }

    [Test]
    public void Leave_AfterAFence_StillRefusesTheVictim()
    {
        _ = Join("a", A);
        var b = Join("b", B);
        var c = Join("c", C);
        _ = b.Fence(A);
        Assert.That(b.Leave().IsHeld && c.Leave().IsHeld, Is.True);
        Assert.That(_disk.TakesWriteFrom("a"), Is.False);

        // The next mount of that machine, and its end, set the disk free.
        b = Join("b", 0xb0b0);
        Assert.That(b.Leave().IsHeld, Is.True);
        Assert.That(_disk.Keys, Is.Empty);
    }

    [Test]
    public void FindNames_OfTheKernelsFolder_AreTheWaysToOneDisk()
    {
        var folder = System.IO.Directory.CreateTempSubdirectory("scoutfs-");
        try
        {
            Assert.That(LinuxScsiPaths.FindNames("/dev/sdb", folder.FullName, out var names), Is.Null);
            Assert.That(names, Is.EqualTo(new[] { "/dev/sdb" }));

            var map = folder.CreateSubdirectory("dm");
            foreach (string way in new[] { "sdd", "sdc", "cciss!c0d0" })
                _ = folder.CreateSubdirectory("slaves/" + way);
            System.IO.File.WriteAllText(map.FullName + "/uuid", "mpath-3600\n");
            Assert.That(LinuxScsiPaths.FindNames("/dev/dm-0", folder.FullName, out names), Is.Null);
            Assert.That(names, Is.EqualTo(new[] { "/dev/cciss/c0d0", "/dev/sdc", "/dev/sdd" }));

            System.IO.File.WriteAllText(map.FullName + "/uuid", "LVM-3600\n");
            Assert.That(
                LinuxScsiPaths.FindNames("/dev/dm-0", folder.FullName, out _), Does.Contain("is a logical volume"));
            System.IO.File.WriteAllText(folder.FullName + "/partition", "1\n");
            Assert.That(LinuxScsiPaths.FindNames("/dev/sdb1", folder.FullName, out _), Does.Contain("is a partition"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private void LeaveAfterFencingB()
    {
        var a = Join("a", A);
        _ = Join("b", B);
        Assert.That(a.Fence(B).IsHeld && a.Leave().IsHeld, Is.True);
    }

    private DiskReservation Join(string machine, ulong key) => Join(machine, key, _disk);

    private static DiskReservation Join(string machine, ulong key, ReservableDisk disk)
    {
        var reservation = new DiskReservation("disk", [disk.Connect(machine)], key);
        Assert.That(reservation.Register(), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        return reservation;
    }

    // Lets somebody else do something between two commands.
    private void MeetAt(int command, Action action)
    {
        int start = _disk.CountCommands;
        _disk.Before = number =>
        {
            if (number != start + command)
                return;
            _disk.Before = static _ => { };
            action();
        };
    }

    private void FailAt(int command, string way)
    {
        int failing = _disk.CountCommands + command;
        _disk.Before = number => _ = number == failing ? _disk.Broken.Add(way) : _disk.Broken.Remove(way);
    }

    private sealed class PreemptReplyLosingPath(IScsiPath path) : IScsiPath
    {
        public string Name => path.Name;

        public ScsiReply Execute(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer)
        {
            var reply = path.Execute(command, parameters, answer);
            return command is [0x5f, 4 or 5, ..] ? new ScsiReply(ScsiOutcome.Failed, Text: "timeout") : reply;
        }

        public void Dispose() => path.Dispose();
    }

    private sealed class MiscountingPath(IScsiPath path) : IScsiPath
    {
        public string Name => path.Name;

        /// <summary>How much of a READ KEYS response arrives; null: all.</summary>
        public int? KeyBytes { get; set; }

        public bool HasResidual { get; init; } = true;

        public ScsiReply Execute(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer)
        {
            var reply = path.Execute(command, parameters, answer);
            if (command is not [PersistentReserve.InCode, 0, ..] || KeyBytes is not { } bytes)
                return HasResidual ? reply : reply with { ReplyBytes = answer.Length };
            answer[bytes..].Clear();
            return reply with { ReplyBytes = HasResidual ? bytes : answer.Length };
        }

        public void Dispose() => path.Dispose();
    }
}
