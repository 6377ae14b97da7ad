using System;
using System.Collections.Generic;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Fencing;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Cli.Offline.Files;

/// <summary>This command among all that ever held its volume: it knows which of the others are dead, and leaves word
/// for those after it in case it is killed.</summary>
internal sealed class VolumeMountRecord : IDisposable
{
    private readonly CliConsole _console;
    private readonly LocalMountRegistry _records = LocalMountRegistry.OfMachine();
    private readonly List<ulong> _recovered = [];
    private readonly IDisposable? _record;
    private readonly bool _areLocalImages;
    private readonly DeadMountProof _proof;
    private readonly bool _isTakeOver;

    /// <summary>Leaves word before the volume is taken.</summary>
    public VolumeMountRecord(CliConsole console, VolumeMountOperands.Values operands, IBlockDevice meta)
    {
        _console = console;
        _isTakeOver = operands.IsTakeOver;
        _areLocalImages = LocalMountRegistry.IsLocalImage(operands.Meta) && LocalMountRegistry.IsLocalImage(operands.Data);
        _proof = new DeadMountProof(_records, meta, _areLocalImages, console.Time, console.Note);

        // Neither zero nor all ones, which mean something else.
        Rid = (BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) >> 1) + 1;
        _record = _records.Record(Rid);
    }

    /// <summary>Number of this mount.</summary>
    public ulong Rid { get; }

    /// <summary>Why a holder was not proven dead, as a sentence after a space; otherwise empty.</summary>
    public string Refusal => _proof.Refusal;

    /// <summary>Why --take-over was refused, as a whole message; otherwise empty.</summary>
    public string TakeOverRefusal => _proof.TakeOverRefusal;

    /// <summary>Whether a holder of the volume can never write again.</summary>
    public async ValueTask<bool> IsDeadAsync(VolumeHolder holder, CancellationToken cancellationToken)
    {
        // It leaves several traces, as leader and as mount.
        if (_recovered.Contains(holder.Rid))
            return true;
        string proof;
        if (_records.IsDead(holder.Rid, _areLocalImages))
        {
            proof = "whose process on this machine has ended";
        }
        else
        {
            var verdict = _isTakeOver
                ? await _proof.JudgeTakeOverAsync(holder.Rid, cancellationToken)
                : await _proof.JudgeAsync(holder.Rid, cancellationToken);
            if (!verdict.IsDead)
                return false;
            proof = _isTakeOver ? $"which is dead {verdict.Reason}" : $"which is dead: {verdict.Reason}";
        }

        _recovered.Add(holder.Rid);
        _console.Note($"Taking over from {holder}, {proof}.");
        return true;
    }

    /// <summary>The volume was taken: nothing is left on it of those who are dead.</summary>
    public void ForgetRecovered() => _recovered.ForEach(_records.Forget);

    /// <summary>Nothing is left on the volume of this one either.</summary>
    public void Forget() => _records.Forget(Rid);

    /// <summary>This one can never write again.</summary>
    public void Dispose() => _record?.Dispose();
}
