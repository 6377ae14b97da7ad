using System;
using System.Buffers;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Offline.Repair.Source;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>Stores the state between the steps of a repair in the scratch space of its target, for the next run after
/// an interruption (docs/internals/repair.md).</summary>
/// <remarks>The state is a chain of chunks. Each has its checksum, the slot of the next or 0, and bytes.</remarks>
internal sealed class RepairCheckpoints(
    RepairContext context, RepairDevices devices, ScratchSpace scratch, ulong inputs, ulong firstSeq)
{
    private const int HeaderBytes = ScratchSpace.ChecksumBytes + sizeof(int);
    private const int PayloadBytes = ScratchSpace.ChunkBytes - HeaderBytes;

    private readonly Memory<byte> _chunk = scratch.Rent();

    /// <summary>The checkpoint of an earlier run with the same inputs; default if there is none.</summary>
    public CheckpointRef Earlier { get; } =
        devices.TargetCheckpoint is var last && last.Inputs == inputs ? last : default;

    /// <summary>A digest of the program, the options, the devices and what is readable of the source.</summary>
    public static ulong DigestOf(RepairOptions options, RepairDevices devices, SourceVolume source, DataDamage damage)
    {
        var state = new SavedState();
        _ = state.SaveOrLoad(typeof(RepairCheckpoints).Module.ModuleVersionId);
        _ = state.SaveOrLoadAll(devices.Heads);
        _ = state.SaveOrLoadAll([devices.Super.Header.Fsid.Value, source.MaxSeq, source.Blocks.Digest]);
        _ = state.SaveOrLoadAll([options.MemoryBytes, devices.Data.SizeBytes, devices.Target!.SizeBytes]);
        _ = state.SaveOrLoadAll([options.KeepUnproven, options.AreDifferentCopies, damage.IsUnverified]);
        _ = state.SaveOrLoadAll(damage.Lost);
        return Fnv1a.Hash64(state.Bytes.Span) | 1;
    }

    /// <summary>Returns the state of <see cref="Earlier"/>, if all its chunks are intact. Call it first.</summary>
    public async ValueTask<SavedState?> LoadAsync()
    {
        if (Earlier == default)
            return null;
        try
        {
            var (bytes, own) = (new ArrayBufferWriter<byte>(), new List<int>());
            for (int slot = Earlier.Slot; slot != 0; slot = Disk.Ref<int>(_chunk.Span, ScratchSpace.ChecksumBytes))
            {
                await scratch.ReadAsync(slot, _chunk);
                own.Add(slot);
                bytes.Write(_chunk.Span[HeaderBytes..]);
            }

            var state = new SavedState(bytes.WrittenMemory);
            int[] slots = state.SaveOrLoadAll<int>([]);
            for (int i = 0; i < slots.Length; i++)
            {
                context.Progress("resuming the interrupted repair", i, slots.Length);
                await scratch.ReadAsync(slots[i], _chunk);
            }

            scratch.Adopt(slots.Concat(own), Earlier.DeviceChunks);
            own.ForEach(scratch.Free);
            return state;
        }
        catch (VolumeException exception) when (exception.Error == FsError.Io)
        {
            await devices.MarkTargetAsync(firstSeq, default);
            return null;
        }
    }

    /// <summary>Makes a checkpoint, unless the volume is so small that the repair has not needed the device.</summary>
    public async ValueTask SaveAsync(Func<SavedState, ValueTask> transfer)
    {
        if (scratch.DeviceChunks == 0)
            return;
        var (head, state, own) = (new SavedState(), new SavedState(), new List<int>());
        await transfer(state);
        _ = head.SaveOrLoadAll(state.Slots);
        byte[] bytes = [.. head.Bytes.Span, .. state.Bytes.Span];
        for (int at = (bytes.Length - 1) / PayloadBytes * PayloadBytes; at >= 0; at -= PayloadBytes)
        {
            Disk.Ref<int>(_chunk.Span, ScratchSpace.ChecksumBytes) = own.LastOrDefault();
            bytes.AsMemory(at, Math.Min(PayloadBytes, bytes.Length - at)).CopyTo(_chunk[HeaderBytes..]);
            own.Add(await scratch.PinAsync(await scratch.WriteAsync(_chunk)));
        }

        context.Require(await devices.Target!.FlushAsync(context.Cancellation), devices.Target, "flush");
        await devices.MarkTargetAsync(firstSeq, new(inputs, own[^1], scratch.DeviceChunks));
        scratch.OnCheckpoint();
        own.ForEach(scratch.Free);
    }

    /// <summary>Withdraws the last checkpoint, before its space is used for anything else.</summary>
    public ValueTask ForgetAsync() => scratch.DeviceChunks == 0 ? default : devices.MarkTargetAsync(firstSeq, default);
}
