using System;
using System.Collections.Generic;
using System.Numerics;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Metadump;

/// <summary>Makes the blocks of a copy belong to another volume than the original.</summary>
/// <remarks>A new fsid and uuid keep the copy's devices and certificates apart from the original's, and the archiver
/// refuses a <see cref="MetadumpFsid"/>. Loopback addresses and other mount IDs keep a mount of the copy from
/// contacting or fencing the original's nodes. Flipped bits in the fsid and the uuid stay flipped. The caller updates
/// the checksums.</remarks>
internal sealed class CopyIdentity
{
    private const uint Loopback = 0x7f000001;

    // Chance alone leaves 32 of the 64 bits different.
    private const int MaxFlippedBits = 6;

    private readonly ulong _fsid;
    private readonly ulong _fsidChange;
    private readonly byte[] _uuidChange = new byte[16];
    private readonly int _firstPort;

    /// <summary>Chooses an identity.</summary>
    /// <param name="super">A super block of the original.</param>
    /// <param name="prng">Source of the new identity.</param>
    public CopyIdentity(in SuperBlock super, Prng prng)
    {
        _fsid = super.Header.Fsid;

        // The lowest bit always changes, also in the copy of a copy.
        _fsidChange = (_fsid ^ MetadumpFsid.Of((uint)prng.NextUInt64())) | 1;
        prng.Fill(_uuidChange);

        // Keep the version and the variant.
        _uuidChange[6] &= 0x0f;
        _uuidChange[8] &= 0x3f;
        var ports = new List<int>();
        foreach (var slot in super.QuorumConfig.Slots)
            ports.Add(slot.Port);
        do
            _firstPort = 20_000 + prng.NextInt32(10_000);
        while (ports.Exists(port => port >= _firstPort && port < _firstPort + FormatConstants.QuorumSlots));
    }

    /// <summary>The fsid of the copy.</summary>
    public ulong Fsid => _fsid ^ _fsidChange;

    /// <summary>Whether a block, which may be corrupt, is metadata of the original.</summary>
    public bool Owns(ReadOnlySpan<byte> block)
    {
        ref readonly var header = ref Disk.Ref<BlockHeader>(block);
        if (BitOperations.PopCount(header.Fsid ^ _fsid) > MaxFlippedBits)
            return false;
        foreach (var magic in Enum.GetValues<BlockMagic>())
        {
            if (magic != BlockMagic.None && BitOperations.PopCount(header.Magic ^ (uint)magic) <= MaxFlippedBits)
                return true;
        }

        return false;
    }

    /// <summary>Rewrites a super block.</summary>
    public void RewriteSuper(Span<byte> block)
    {
        ref var super = ref Disk.Ref<SuperBlock>(block);
        super.Header.Fsid = super.Header.Fsid ^ _fsidChange;
        for (int i = 0; i < _uuidChange.Length; i++)
            super.Uuid[i] ^= _uuidChange[i];
        for (int slot = 0; slot < FormatConstants.QuorumSlots; slot++)
            Rewrite(ref super.QuorumConfig.Slots[slot], slot);
    }

    /// <summary>Rewrites a quorum block.</summary>
    public void RewriteQuorum(Span<byte> block)
    {
        ref var quorum = ref Disk.Ref<QuorumBlock>(block);
        quorum.Header.Fsid = quorum.Header.Fsid ^ _fsidChange;
        foreach (ref var written in quorum.Events)
        {
            bool isStandalone = written.Pad == QuorumEvent.MarkOf(written.Rid, isStandalone: true);
            bool isMarked = isStandalone || written.Pad == QuorumEvent.MarkOf(written.Rid, isStandalone: false);
            Rewrite(ref written.Rid);
            if (isMarked)
                written.Pad = QuorumEvent.MarkOf(written.Rid, isStandalone);
        }
    }

    /// <summary>Rewrites a large block.</summary>
    /// <param name="block">The block.</param>
    /// <param name="isIntact">Whether its checksum was valid. No mount uses the items of other blocks.</param>
    public void RewriteLarge(Span<byte> block, bool isIntact)
    {
        ref var header = ref Disk.Ref<BtreeBlockHeader>(block);
        header.Header.Fsid = header.Header.Fsid ^ _fsidChange;
        if (!isIntact || header.Header.Magic != (uint)BlockMagic.Btree || BtreeShape.Verify(block).IsFound)
            return;
        bool hasNewKeys = false;
        foreach (ref var item in Disk.Slice<BtreeItem>(block, BtreeBlock.OffsetOf(0), header.NrItems))
        {
            var key = item.Key;
            if (key.Zone is KeyZone.LogTrees or KeyZone.MountedClient or KeyZone.MergeRequest)
                Rewrite(ref item.Key.First);
            else if (key is { Zone: KeyZone.Srch, Type: KeyType.SrchBusy })
                Rewrite(ref item.Key.Second);
            hasNewKeys |= key != item.Key;
            if (header.Level == 0 && item.ValLen > 0)
                RewriteValue(key.Zone, block.Slice(item.ValOff, item.ValLen));
        }

        if (hasNewKeys && header.Level == 0)
            BtreeLeafHash.Rebuild(block);
    }

    // Adding 1 keeps the order of the keys.
    private static void Rewrite(ref Le64 rid) => rid = rid.Value is 0 or ulong.MaxValue ? rid.Value : rid.Value + 1;

    private void RewriteValue(byte zone, Span<byte> value)
    {
        if (zone == KeyZone.LogTrees && value.Length == Disk.SizeOf<LogTrees>())
            Rewrite(ref Disk.Ref<LogTrees>(value).Rid);
        else if (zone == KeyZone.MergeRequest && value.Length == Disk.SizeOf<LogMergeRequest>())
            Rewrite(ref Disk.Ref<LogMergeRequest>(value).Rid);
        else if (zone == KeyZone.MergeComplete && value.Length == Disk.SizeOf<LogMergeComplete>())
            Rewrite(ref Disk.Ref<LogMergeComplete>(value).Rid);
        else if (zone == KeyZone.MountedClient && value.Length == Disk.SizeOf<MountedClient>())
            Rewrite(ref Disk.Ref<MountedClient>(value).Address, 0);
    }

    private void Rewrite(ref InetAddress address, int slot)
    {
        if (address.Family != InetAddress.FamilyNone)
            address = new InetAddress { Family = address.Family, Addr = Loopback, Port = (ushort)(_firstPort + slot) };
    }
}
