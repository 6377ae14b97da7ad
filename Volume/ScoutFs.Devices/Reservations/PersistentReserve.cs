using System;
using System.Buffers.Binary;
using System.Collections.Generic;

namespace ScoutFs.Devices.Reservations;

/// <summary>Service actions of PERSISTENT RESERVE OUT.</summary>
internal enum ReserveAction : byte
{
    /// <summary>Changes or removes the registration of the way that the command comes by.</summary>
    Register = 0,

    /// <summary>Reserves the disk.</summary>
    Reserve = 1,

    /// <summary>Removes the reservation and all registrations.</summary>
    Clear = 3,

    /// <summary>Removes all registrations of a key, and takes its reservation over.</summary>
    Preempt = 4,

    /// <summary>The same, and aborts what came from there and is not done yet.</summary>
    PreemptAndAbort = 5,

    /// <summary>Registers whatever was registered before.</summary>
    RegisterAnyway = 6,
}

/// <summary>Who has reserved a disk, and how.</summary>
/// <param name="Key">Key of the holder; 0 where all who are registered hold it.</param>
/// <param name="Type">Type of the reservation; 0: there is none.</param>
internal readonly record struct HeldReservation(ulong Key, byte Type)
{
    /// <summary>Nobody has reserved the disk.</summary>
    public bool IsNone => Type == 0;

    /// <summary>Only who is registered can write, everybody can read.</summary>
    public bool IsForRegistrants => Type is PersistentReserve.WriteRegistrantsOnly or PersistentReserve.WriteAllHold;
}

/// <summary>Commands and answers of SCSI-3 persistent reservations, byte for byte (SPC-3 §6.11, §6.12).</summary>
internal static class PersistentReserve
{
    /// <summary>The one type that is made here: who is registered writes, everybody reads. Windows knows it, too.
    /// </summary>
    public const byte WriteRegistrantsOnly = 5;

    /// <summary>The same, held by all who are registered. Good, where others have made it.</summary>
    public const byte WriteAllHold = 7;

    /// <summary>First byte of PERSISTENT RESERVE IN.</summary>
    public const byte InCode = 0x5e;

    /// <summary>First byte of PERSISTENT RESERVE OUT.</summary>
    public const byte OutCode = 0x5f;

    /// <summary>Bytes of <see cref="Parameters"/>.</summary>
    public const int ParameterBytes = 24;

    private const int CommandBytes = 10;
    private const int HeaderBytes = 8;

    /// <summary>READ KEYS.</summary>
    public static byte[] ReadKeys(ushort roomBytes) => In(action: 0, roomBytes);

    /// <summary>READ RESERVATION.</summary>
    public static byte[] ReadReservation(ushort roomBytes) => In(action: 1, roomBytes);

    /// <summary>PERSISTENT RESERVE OUT, to be sent with <see cref="Parameters"/>.</summary>
    public static byte[] Out(ReserveAction action)
    {
        byte[] command = new byte[CommandBytes];
        command[0] = OutCode;
        command[1] = (byte)action;

        // Scope 0 is the whole disk. Registrations have neither scope nor type.
        if (action is not (ReserveAction.Register or ReserveAction.RegisterAnyway or ReserveAction.Clear))
            command[2] = WriteRegistrantsOnly;
        BinaryPrimitives.WriteUInt32BigEndian(command.AsSpan(5), ParameterBytes);
        return command;
    }

    /// <summary>Parameter list of PERSISTENT RESERVE OUT.</summary>
    /// <param name="key">Key by which the sender is registered.</param>
    /// <param name="actionKey">Key that the action is about: the sender's new one, or whom it is to remove.</param>
    /// <param name="isLasting">Registrations outlive a loss of power; for registering only.</param>
    public static byte[] Parameters(ulong key, ulong actionKey, bool isLasting = false)
    {
        byte[] list = new byte[ParameterBytes];
        BinaryPrimitives.WriteUInt64BigEndian(list, key);
        BinaryPrimitives.WriteUInt64BigEndian(list.AsSpan(8), actionKey);
        list[20] = isLasting ? (byte)1 : (byte)0;
        return list;
    }

    /// <summary>Reads an answer to READ KEYS.</summary>
    /// <param name="answer">As many bytes as there are.</param>
    /// <param name="neededBytes">Room for all keys; more than the answer has: some are missing.</param>
    /// <returns>Keys of all ways, so that one may stand there several times.</returns>
    public static IReadOnlyList<ulong> KeysOf(ReadOnlySpan<byte> answer, out long neededBytes)
    {
        neededBytes = HeaderBytes;
        if (answer.Length < HeaderBytes)
            return [];
        neededBytes += BinaryPrimitives.ReadUInt32BigEndian(answer[4..]);
        answer = answer[HeaderBytes..(int)Math.Min(answer.Length, neededBytes)];
        var keys = new List<ulong>();
        for (; answer.Length >= sizeof(ulong); answer = answer[sizeof(ulong)..])
            keys.Add(BinaryPrimitives.ReadUInt64BigEndian(answer));
        return keys;
    }

    /// <summary>Reads an answer to READ RESERVATION.</summary>
    public static HeldReservation ReservationOf(ReadOnlySpan<byte> answer)
    {
        const int DescriptorBytes = 16;
        bool isHeld = answer.Length >= HeaderBytes + DescriptorBytes
            && BinaryPrimitives.ReadUInt32BigEndian(answer[4..]) >= DescriptorBytes;
        return isHeld
            ? new HeldReservation(
                BinaryPrimitives.ReadUInt64BigEndian(answer[HeaderBytes..]), (byte)(answer[HeaderBytes + 13] & 0xf))
            : default;
    }

    private static byte[] In(byte action, ushort roomBytes)
    {
        byte[] command = new byte[CommandBytes];
        command[0] = InCode;
        command[1] = action;
        BinaryPrimitives.WriteUInt16BigEndian(command.AsSpan(7), roomBytes);
        return command;
    }
}
