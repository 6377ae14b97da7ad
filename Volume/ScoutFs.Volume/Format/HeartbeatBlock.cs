using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Format;

/// <summary>A host name in UTF-8, padded with zeros.</summary>
[InlineArray(64)]
public struct HostNameBytes
{
    private byte _element0;
}

/// <summary>Heartbeat block: the start of small block 15 of each device, then zeros (format §5).</summary>
[OnDisk(112)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct HeartbeatBlock
{
    /// <summary>Bit of <see cref="Flags"/>: the mount is in cluster mode.</summary>
    public const ulong FlagCluster = 1;

    /// <summary>Block header, magic <see cref="BlockMagic.Heartbeat"/>. Seq counts the mount's heartbeats.</summary>
    [At(0)]
    public BlockHeader Header;

    /// <summary>Rid of the mount that wrote the block last.</summary>
    [At(32)]
    public Le64 Rid;

    /// <summary>Bit <see cref="FlagCluster"/>.</summary>
    [At(40)]
    public Le64 Flags;

    /// <summary>Name of the mount's host, for messages.</summary>
    [At(48)]
    public HostNameBytes Host;

    /// <summary>Whether the mount is in cluster mode.</summary>
    public readonly bool IsCluster => (Flags.Value & FlagCluster) != 0;
}
