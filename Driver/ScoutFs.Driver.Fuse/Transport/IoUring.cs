using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>An io_uring: a submission queue and a completion queue in memory shared with the kernel.</summary>
/// <remarks>Only the thread that created it may use it.</remarks>
internal sealed unsafe class IoUring : IDisposable
{
    /// <summary>Size of a submission queue entry.</summary>
    private const int CommandBytes = 128;

    private const int ResultBytes = 16;

    // IORING_SETUP_SQE128 | IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_DEFER_TASKRUN.
    private const uint SetupFlags = (1 << 10) | (1 << 12) | (1 << 13);
    private const uint WaitForResults = 1;
    private const int SetupCall = 425;
    private const int EnterCall = 426;

    private readonly SafeFileHandle _ring;
    private readonly byte* _queues;
    private readonly nuint _queuesBytes;
    private readonly byte* _commands;
    private readonly nuint _commandsBytes;
    private readonly uint* _commandTail;
    private readonly uint _commandMask;
    private readonly uint* _commandOrder;
    private readonly uint* _resultHead;
    private readonly uint* _resultTail;
    private readonly uint _resultMask;
    private readonly byte* _results;

    // Completions that were drained early to make space for submissions.
    private readonly Queue<(ulong Tag, int Result)> _taken = [];
    private uint _tail;
    private uint _unsubmitted;

    private IoUring(int handle, in Parameters parameters)
    {
        const nint commandsOffset = 0x10000000;
        _ring = new SafeFileHandle(handle, ownsHandle: true);
        _queuesBytes = Math.Max(
            parameters.Commands.OrderOrFlags + (parameters.CommandCount * sizeof(uint)),
            parameters.Results.DroppedOrEntries + (parameters.ResultCount * ResultBytes));
        _commandsBytes = parameters.CommandCount * CommandBytes;
        _queues = Map(_queuesBytes, handle, 0);
        _commands = Map(_commandsBytes, handle, commandsOffset);
        _commandTail = (uint*)(_queues + parameters.Commands.Tail);
        _commandMask = *(uint*)(_queues + parameters.Commands.Mask);
        _commandOrder = (uint*)(_queues + parameters.Commands.OrderOrFlags);
        _resultHead = (uint*)(_queues + parameters.Results.Head);
        _resultTail = (uint*)(_queues + parameters.Results.Tail);
        _resultMask = *(uint*)(_queues + parameters.Results.Mask);
        _results = _queues + parameters.Results.DroppedOrEntries;
        _tail = *_commandTail;
    }

    /// <summary>Creates a ring, or returns null if the kernel does not allow it.</summary>
    /// <param name="commands">Size of the submission queue, a power of two.</param>
    public static IoUring? TryCreate(uint commands)
    {
        var parameters = new Parameters { Flags = SetupFlags };
        nint handle = Libc.SystemCall(SetupCall, (nint)commands, (nint)(&parameters), 0, 0, 0, 0);
        if (handle < 0)
            return null;
        try
        {
            return new IoUring((int)handle, parameters);
        }
        catch (InsufficientMemoryException)
        {
            return null;
        }
    }

    /// <summary>Returns the next submission queue entry, zeroed except for the given fields.</summary>
    /// <param name="opcode">The operation.</param>
    /// <param name="handle">The file descriptor.</param>
    /// <param name="tag">The user_data, which is returned with the completion.</param>
    /// <exception cref="IOException">The kernel accepts no more submissions.</exception>
    public byte* AddCommand(byte opcode, int handle, ulong tag)
    {
        while (_unsubmitted > _commandMask)
            MakeSpace();
        uint index = _tail & _commandMask;
        byte* command = _commands + (index * CommandBytes);
        new Span<byte>(command, CommandBytes).Clear();
        command[0] = opcode;
        *(int*)(command + 4) = handle;
        *(ulong*)(command + 32) = tag;
        _commandOrder[index] = index;
        _tail++;
        _unsubmitted++;
        return command;
    }

    /// <summary>Submits the queued entries, and optionally waits for a completion.</summary>
    /// <param name="waitFor">Completions to wait for, 0 or 1.</param>
    /// <returns>0, or an errno.</returns>
    public int Submit(uint waitFor)
    {
        Volatile.Write(ref *_commandTail, _tail);
        nint taken = Libc.SystemCall(
            EnterCall, _ring.DangerousGetHandle(), (nint)_unsubmitted, (nint)waitFor, (nint)WaitForResults, 0, 0);
        if (taken < 0)
            return Marshal.GetLastPInvokeError();
        _unsubmitted -= (uint)taken;
        return 0;
    }

    /// <summary>Whether <see cref="Submit"/> succeeded or failed transiently.</summary>
    public static bool IsPassing(int errno) => errno is 0 or ErrnoMap.Interrupted or ErrnoMap.Again or ErrnoMap.Busy;

    /// <summary>Takes the next completion, if there is one.</summary>
    public bool TryTakeResult(out ulong tag, out int result)
    {
        if (!_taken.TryDequeue(out var taken))
            return TryReadResult(out tag, out result);
        (tag, result) = taken;
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _ = Libc.Unmap(_queues, _queuesBytes);
        _ = Libc.Unmap(_commands, _commandsBytes);
        _ring.Dispose();
    }

    // The kernel rejects submissions while the completion queue overflows.
    private void MakeSpace()
    {
        int errno = Submit(waitFor: 0);
        if (!IsPassing(errno))
            throw new IOException(Marshal.GetPInvokeErrorMessage(errno));
        while (TryReadResult(out ulong tag, out int result))
            _taken.Enqueue((tag, result));
    }

    private bool TryReadResult(out ulong tag, out int result)
    {
        uint head = *_resultHead;
        tag = 0;
        result = 0;
        if (head == Volatile.Read(ref *_resultTail))
            return false;
        byte* entry = _results + ((head & _resultMask) * ResultBytes);
        tag = *(ulong*)entry;
        result = *(int*)(entry + 8);
        Volatile.Write(ref *_resultHead, head + 1);
        return true;
    }

    private static byte* Map(nuint bytes, int handle, nint offset)
    {
        const int readWrite = 3;
        const int sharedAndPopulated = 0x8001;
        nint address = Libc.Map(0, bytes, readWrite, sharedAndPopulated, handle, offset);
        return address != -1 ? (byte*)address : throw new InsufficientMemoryException();
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Parameters
    {
        public uint CommandCount;
        public uint ResultCount;
        public uint Flags;
        public fixed uint Reserved[7];
        public QueueOffsets Commands;
        public QueueOffsets Results;
    }

    /// <summary>Offsets of a queue's fields. The last ones differ between the submission and completion
    /// queues.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct QueueOffsets
    {
        public uint Head;
        public uint Tail;
        public uint Mask;
        public uint Count;
        public uint FlagsOrOverflow;
        public uint DroppedOrEntries;
        public uint OrderOrFlags;
        public uint Reserved;
        public ulong Address;
    }
}
