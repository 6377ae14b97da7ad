using System;
using System.Collections.Generic;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Cli.Offline.Files;

/// <summary>Registers this command's mount locally, so that a later mount can recover if it is killed, and determines
/// which previous holders are dead.</summary>
internal sealed class VolumeMountRecord : IDisposable
{
    private readonly CliConsole _console;
    private readonly LocalMountRegistry _records = LocalMountRegistry.ForHost();
    private readonly List<ulong> _recovered = [];
    private readonly IDisposable? _record;
    private readonly bool _areLocalImages;
    private readonly DeadMountProof _proof;
    private readonly bool _isTakeOver;

    /// <summary>Registers the mount. This must happen before the volume is mounted.</summary>
    public VolumeMountRecord(CliConsole console, VolumeMountOperands.Values operands, IBlockDevice meta)
    {
        _console = console;
        _isTakeOver = operands.IsTakeOver;
        _areLocalImages = LocalMountRegistry.IsLocalImage(operands.Meta)
            && LocalMountRegistry.IsLocalImage(operands.Data);
        _proof = new DeadMountProof(_records, meta, _areLocalImages, console.Time, console.Note);

        // Avoid zero and all ones, which are reserved.
        Rid = (BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) >> 1) + 1;
        _record = _records.Record(Rid);
    }

    /// <summary>The mount ID (rid).</summary>
    public ulong Rid { get; }

    /// <summary>Why a holder was not proven dead, as a sentence after a space; otherwise empty.</summary>
    public string Refusal => _proof.Refusal;

    /// <summary>Why --take-over was refused, as a whole message; otherwise empty.</summary>
    public string TakeOverRefusal => _proof.TakeOverRefusal;

    /// <summary>Whether a holder of the volume can never write again.</summary>
    public async ValueTask<bool> IsDeadAsync(VolumeHolder holder, CancellationToken cancellationToken)
    {
        // A holder can appear twice, as leader and as client.
        if (_recovered.Contains(holder.Rid))
            return true;
        string proof;
        if (_records.IsDead(holder.Rid, _areLocalImages))
        {
            proof = "whose process on this host has exited";
        }
        else
        {
            var verdict = _isTakeOver
                ? await _proof.CheckTakeOverAsync(holder.Rid, cancellationToken)
                : await _proof.EvaluateAsync(holder.Rid, cancellationToken);
            if (!verdict.IsDead)
                return false;
            proof = _isTakeOver ? $"which is dead {verdict.Reason}" : $"which is dead: {verdict.Reason}";
        }

        _recovered.Add(holder.Rid);
        _console.Note($"Taking over from {holder}, {proof}.");
        return true;
    }

    /// <summary>Deletes the records of dead holders, after the mount has reclaimed their state.</summary>
    public void ForgetRecovered() => _recovered.ForEach(_records.Forget);

    /// <summary>Deletes this mount's record, once it has no state left on the volume.</summary>
    public void Forget() => _records.Forget(Rid);

    /// <summary>Releases the record's lock, which declares that this mount will never write again.</summary>
    public void Dispose() => _record?.Dispose();
}
