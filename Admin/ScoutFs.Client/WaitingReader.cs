using System;
using ScoutFs.Cluster.Grpc.Archive;
using NodeOperation = ScoutFs.Cluster.Grpc.Archive.WaitingOperation;

namespace ScoutFs.Client;

/// <summary>The kind of operation that is blocked on offline data.</summary>
public enum WaitingOperation
{
    /// <summary>An operation that this version of the library does not know.</summary>
    Other = 0,

    /// <summary>A read.</summary>
    Read = 1,

    /// <summary>A write to part of a block.</summary>
    Write = 2,

    /// <summary>Truncating or extending the file.</summary>
    ChangeSize = 4,
}

/// <summary>A blocked operation: a read, write or size change that is waiting for offline data.</summary>
/// <remarks>It resumes when <see cref="ScoutFsVolume.StageAsync"/> stages the data, or fails through
/// <see cref="ScoutFsVolume.FailWaitingAsync"/>. A long read may block on several ranges in turn, each time with a new
/// <see cref="Id"/>.</remarks>
public sealed class WaitingReader
{
    /// <summary>Identifies this wait; later waits have higher IDs.</summary>
    public required ulong Id { get; init; }

    /// <summary>Inode number of the file.</summary>
    public required ulong Ino { get; init; }

    /// <summary>Offset of the first offline byte that it needs.</summary>
    public required long Offset { get; init; }

    /// <summary>The kind of operation.</summary>
    public required WaitingOperation Operation { get; init; }

    /// <summary>When it began to wait.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>PID of the caller; 0 if the OS does not report it.</summary>
    public required int ProcessId { get; init; }

    /// <summary>Process name of the caller; empty if the OS does not report it.</summary>
    public required string Program { get; init; }

    /// <summary>The caller's UID in decimal, or its SID on Windows; empty if it is unknown.</summary>
    public string User { get; init; } = "";

    /// <summary>Offset of the caller's whole request.</summary>
    public required long RequestOffset { get; init; }

    /// <summary>Length in bytes of the caller's whole request; 0 if unknown.</summary>
    public required long RequestLength { get; init; }

    /// <summary>Why the recall is delayed, from <see cref="ScoutFsVolume.ExplainWaitingAsync"/>; may be
    /// empty.</summary>
    public string Reason { get; init; } = "";

    internal static WaitingReader Of(Waiting waiting) => new()
    {
        Id = waiting.Id,
        Ino = waiting.Ino,
        Offset = (long)waiting.Offset,
        Operation = waiting.Operation switch
        {
            NodeOperation.Read => WaitingOperation.Read,
            NodeOperation.Write => WaitingOperation.Write,
            NodeOperation.ChangeSize => WaitingOperation.ChangeSize,
            _ => WaitingOperation.Other,
        },
        Since = DateTimeOffset.FromUnixTimeMilliseconds(waiting.SinceMs),
        ProcessId = (int)waiting.ProcessId,
        Program = waiting.Program,
        User = waiting.User,
        RequestOffset = (long)waiting.RequestOffset,
        RequestLength = (long)waiting.RequestLength,
        Reason = waiting.Reason,
    };
}
