using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>adopt</c> and <c>retire</c>: what only an administrator knows about copies of a volume.</summary>
internal static class OwnershipCommands
{
    /// <summary>The command <c>adopt</c>.</summary>
    public static Command CreateAdopt(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "adopt",
            "Declares that the volume was moved to its present disks, so that it keeps its history and may clean. Run "
            + "it before the archiver starts there. Never run it on a clone whose original is still needed.");
        _ = command.AddConfig();
        return command.WithSession(async (session, parse, cancellationToken) =>
        {
            await session.RequireAccessAsync(cancellationToken);
            bool isNew = await VolumeEpoch.AdoptAsync(session.Volume, session.Store, cancellationToken);
            ulong number = await session.FindNumberAsync(cancellationToken);
            Console.WriteLine($"These disks {(isNew ? "now" : "already")} own the volume {number:x16} in the archive.");
            if (await new HistoryCoverage(session.Store, number).FindOriginsAsync(cancellationToken) is { } origins)
                Console.WriteLine(origins);
            return await session.ReplicateAsync(number, cancellationToken) ? ExitCodes.Success : ExitCodes.Failed;
        });
    }

    /// <summary>The command <c>retire</c>.</summary>
    public static Command CreateRetire(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "retire",
            "Declares that another volume of the archive no longer exists, such as a clone, a drill, or the "
            + "predecessor of a rebuild or rollback. After the retention period and the longest --keep of any rule, "
            + "its history expires, unless it is still needed. Cleaning deletes its copies, except those that a "
            + "remaining volume may use.");
        var fsid = command.AddOperand<string?>(
            "FSID",
            ArgumentArity.ZeroOrOne,
            "The volume that no longer exists. Without it, the archive's volumes are listed.");
        var now = command.AddFlag(
            "--now", "Do not wait for the retention period or any --keep. Only for a clone or a drill of this volume.");
        _ = command.AddConfig();
        return command.WithSession((session, parse, cancellationToken) =>
            RetireAsync(session, parse.GetValue(fsid), parse.GetValue(now), cancellationToken));
    }

    private static async Task<int> RetireAsync(
        ArchiverSession session, string? wanted, bool isNow, CancellationToken cancellationToken)
    {
        var store = session.Store;
        await session.RequireAccessAsync(cancellationToken);
        ulong own = await session.FindNumberAsync(cancellationToken);
        var other = await VolumeChoice.ChooseOtherAsync(store, own, wanted, cancellationToken);
        if (isNow && !(await Retirement.ListUsersAsync(store, own, cancellationToken)).Contains(other.Number)
            && !await Retirement.HasExpiredAsync(store, other.Number, cancellationToken))
            throw new NodeException(
                $"{other.Fsid} is not a clone or drill of this volume. Omit --now.", ExitCodes.Usage);
        await MoverLiveness.RequireNoneAsync(store, other.Number, cancellationToken);
        _ = await OwnershipProof.AcquireAsync(session.Volume, store, own, cancellationToken);

        // A drill that has never run an archiver is not in the index, where cleaning finds it.
        await VolumeRecord.WriteAsync(store, other.Number, other.MountPoint, other.Time, cancellationToken);
        ulong seq = await session.Volume.GetCommittedSeqAsync(cancellationToken);
        var retirement = isNow ? new Retirement(own, 0, 0) : new(
            own, session.Time.GetUtcNow().ToUnixTimeSeconds(), seq);
        if (await Retirement.FindAsync(store, other.Number, cancellationToken) is not { } old
            || (!old.HasExpired && (isNow || old.By != own)))
            await retirement.WriteAsync(store, other.Number, cancellationToken);
        if (await ArchivedUntil.ReadAsync(store, other.Number, cancellationToken) is > 0 and long until)
            Console.WriteLine($"{other.Fsid} was last archived at {ClockLog.TextOf(until)}, from {other.MountPoint}.");
        Console.WriteLine(
            $"The volume {other.Fsid} is retired. Cleaning deletes its history and its copies "
            + $"{(isNow ? "next time" : "after the retention period")}, except for those that a living volume uses. If "
            + "it still exists, start its archiver before then.");
        return await session.ReplicateAsync(own, cancellationToken) ? ExitCodes.Success : ExitCodes.Failed;
    }
}
