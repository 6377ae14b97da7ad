using System;
using System.Linq;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>Mode pages, append-only mode and encryption. The setters act as another program on the mover's host does,
/// which raises no unit attention.</summary>
internal sealed partial class SimDrive
{
    private const int DefaultBlockBytes = 1024;
    private const byte Crc32C = 2;

    // For the polynomial 1EDC6F41h, with reflected bits.
    private static readonly uint[] CrcTable = [.. Enumerable.Range(0, 256).Select(value => Enumerable.Range(0, 8)
        .Aggregate((uint)value, (crc, _) => (crc >> 1) ^ ((crc & 1) * 0x82f63b78)))];

    private bool _isBuffered = true;
    private int _fixedBlockBytes = DefaultBlockBytes;

    private (byte Method, byte Length, byte Flags) _protection;

    // What ALLOW OVERWRITE has permitted, until the next write.
    private (int? Position, bool Format) _allowed;

    public bool IsAppendOnly { get; set; }

    public bool Compresses { get; set; } = true;

    /// <summary>Each block must end with its checksum.</summary>
    public bool HasBlockProtection
    {
        get => _protection.Method != 0;
        set => _protection = value ? ((byte)1, (byte)4, (byte)0xc0) : default;
    }

    /// <summary>It encrypts what it writes, and reads both kinds of blocks, until it loses power.</summary>
    public bool HasKey { get; set; }

    // A block that ends with its checksum leaves a constant in the register.
    private static bool EndsWithCrc32C(ReadOnlySpan<byte> block)
    {
        uint crc = uint.MaxValue;
        foreach (byte next in block)
            crc = (crc >> 8) ^ CrcTable[(byte)(crc ^ next)];
        return crc == 0xb798b438;
    }

    private void ResetModes(bool losesPower)
    {
        (_isBuffered, _fixedBlockBytes, _allowed) = (true, DefaultBlockBytes, default);
        (IsAppendOnly, Compresses, HasBlockProtection, HasKey) = (false, true, false, HasKey && !losesPower);
    }

    private Sense? SenseMode(ScsiTask task)
    {
        var loaded = CheckReady() is null ? Cartridge : null;
        byte[]? page = (task.Cdb[2] & 0x3f, task.Cdb[3]) switch
        {
            (0, 0) => [],
            (0x0a, 0xf0) =>
                [0x4a, 0xf0, 0, 28, _protection.Method, _protection.Length, _protection.Flags, .. new byte[25]],
            (0x0f, 0) => [0x8f, 14, (byte)(Compresses ? 0xc0 : 0x40), 0x80, .. new byte[12]],
            (0x10, 0) => [0x10, 14, .. new byte[14]],
            (0x10, 1) when !Room.Has(Quirks.NoAppendOnly) =>
                [0xd0, 1, 0, 28, 0, (byte)(IsAppendOnly ? 0x12 : 2), .. new byte[26]],
            (0x11, 0) => [0x11, 10, 1, (byte)(loaded?.PartitionEnd is null ? 0 : 1), .. new byte[8]],
            (0x1d or 0x3f, 0) => [0x1d, 30, (byte)(loaded is { IsWorm: true } ? 1 : 0), .. new byte[29]],
            _ => null,
        };
        byte[] blocks = task.Bit(1, 3) ? [] : [0x60, 0, 0, 0, 0, .. ScsiTask.BigEndian(_fixedBlockBytes, 3)];
        int flags = (loaded is { IsWriteProtected: true } ? 0x80 : 0) | (_isBuffered ? 0x10 : 0);
        return page is null ? Sense.InvalidField : task.Return(
            task.Cdb[4],
            [(byte)(3 + blocks.Length + page.Length), 0, (byte)flags, (byte)blocks.Length, .. blocks, .. page]);
    }

    private Sense? SelectMode(ScsiTask task)
    {
        var list = task.DataOut.Span;
        if (list.Length != task.Cdb[4] || list is not ([0, _, _, 0, ..] or [0, _, _, 8, 0 or 0x60 or 0x7f, ..]))
            return Sense.InvalidParameter;
        var before = (_isBuffered, _fixedBlockBytes, IsAppendOnly, Compresses, HasBlockProtection);
        switch (list[(4 + list[3])..])
        {
            case [0x4a, 0xf0, 0, 28, var method, var length, var when, ..] and { Length: 32 }
                when method != Crc32C || Room.Has(Quirks.Crc32C):
                _protection = (method, length, when);
                break;
            case [0x0f, 14, var flags, ..] and { Length: 16 }:
                Compresses = flags >= 0x80;
                break;
            case [0x50, 1, 0, 28, 0, (2 or 0x12) and var mode, ..] and { Length: 32 }
                when !Room.Has(Quirks.NoAppendOnly) && (Position == 0 || !Room.Has(Quirks.AppendOnlyNeedsRewind)):
                IsAppendOnly = mode == 0x12;
                break;
            case not []:
                return Sense.InvalidParameter;
        }

        _isBuffered = (list[2] & 0x70) != 0;
        _fixedBlockBytes = list[3] == 0 ? _fixedBlockBytes : (int)ScsiTask.NumberOf(list[9..12]);
        if (before != (_isBuffered, _fixedBlockBytes, IsAppendOnly, Compresses, HasBlockProtection))
            Notify(Sense.ModeChanged, host => host != task.Initiator);
        return Synchronize();
    }

    private Sense? Allow(ScsiTask task)
    {
        if (!IsAppendOnly || task.Cdb is not { Length: 16 } || task.Cdb[2] > 2)
            return Sense.InvalidField;
        if (task.Cdb[2] == 1 && task.Field(4, 8) != Position)
            return Sense.WrongPosition;
        _allowed = (task.Cdb[2] == 1 ? Position : null, task.Cdb[2] == 2);
        return null;
    }

    private Sense? ReportEncryption(ScsiTask task) => task.Field(1, 3) != 0x200020 ? Sense.InvalidField : task.Return(
        task.Field(6, 4), [0, 0x20, 0, 20, .. ScsiTask.BigEndian(HasKey ? 0x42020301 : 0, 4), .. new byte[16]]);

    private Sense? SetEncryption(ScsiTask task)
    {
        if (task.Field(1, 3) != 0x200010 || task.Field(6, 4) != task.DataOut.Length)
            return Sense.InvalidField;
        if (task.DataOut.Span is not ([0, 0x10, 0, 16, 0x40, _, 0, 0, 1, ..] and { Length: 20 }))
            return Sense.InvalidParameter;
        HasKey = false;
        return null;
    }
}
