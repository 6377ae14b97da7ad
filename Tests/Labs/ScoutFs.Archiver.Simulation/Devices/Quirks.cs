using System;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>Ways in which drives and libraries differ.</summary>
[Flags]
internal enum Quirks
{
    None = 0,
    DescriptorSense = 1 << 0,
    NoReservations = 1 << 1,
    NoReadPosition = 1 << 2,

    /// <summary>READ POSITION always reports block 0.</summary>
    ConstantPosition = 1 << 3,
    NoTapeAlert = 1 << 4,

    /// <summary>The drive writes its buffer only when that is full, or when a command requires it.</summary>
    LazyBuffer = 1 << 5,

    /// <summary>An ejected cartridge gives "initializing command required", not "medium not present".</summary>
    EjectedNeedsLoad = 1 << 6,

    /// <summary>A new tape gives BLANK CHECK with "end of data not found".</summary>
    BlankLacksEndOfData = 1 << 7,

    /// <summary>The robot takes only cartridges that their drive has ejected.</summary>
    EjectFirst = 1 << 8,

    /// <summary>READ ELEMENT STATUS rejects the DVCID bit.</summary>
    NoDriveIdentifiers = 1 << 9,

    /// <summary>READ ELEMENT STATUS ignores DVCID if volume tags are requested too.</summary>
    TagsOrIdentifiers = 1 << 10,

    /// <summary>The devices have no vital product data.</summary>
    NoSerials = 1 << 11,

    /// <summary>The library does not say from which slot a cartridge came.</summary>
    NoSourceSlots = 1 << 12,

    /// <summary>The byte counts of the element status include their own headers.</summary>
    ExcessiveByteCounts = 1 << 13,

    /// <summary>The last element descriptor lacks its four final bytes, which are unused.</summary>
    ShortLastDescriptor = 1 << 14,

    /// <summary>The adapter always claims to have filled the buffer.</summary>
    NoResiduals = 1 << 15,

    /// <summary>SPACE crosses one file mark too few when it moves backward.</summary>
    ShortBackspace = 1 << 16,

    /// <summary>It crosses one too many.</summary>
    LongBackspace = 1 << 17,

    /// <summary>The drive lacks append-only mode, as those before LTO-5 do.</summary>
    NoAppendOnly = 1 << 18,

    /// <summary>The drive enters append-only mode only while it is empty or rewound.</summary>
    AppendOnlyNeedsRewind = 1 << 19,

    /// <summary>The element status has descriptors of length 0. No host can use it.</summary>
    GarbledElements = 1 << 20,

    /// <summary>The drive offers CRC32C for logical block protection, as those from LTO-7 on do.</summary>
    Crc32C = 1 << 21,

    /// <summary>LOCATE reaches only the beginning of the tape.</summary>
    NoLocate = 1 << 22,
}
