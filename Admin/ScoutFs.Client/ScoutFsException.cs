using System;
using System.IO;

namespace ScoutFs.Client;

/// <summary>What kept a call from doing what it was asked.</summary>
public enum ScoutFsError
{
    /// <summary>Something that this version of the library has no name for; the message says what.</summary>
    Other = 0,

    /// <summary>The path lies in no mounted scoutfs volume, or the volume is not there at the moment: unmounted, its
    /// node killed, or cut off from its devices. Try again later.</summary>
    NotMounted,

    /// <summary>The file, rule or name does not exist (any more).</summary>
    NotFound,

    /// <summary>The file has other contents than the <see cref="FileVersion"/> that was given. Nothing was done. Its
    /// new contents come in the change feed.</summary>
    ContentsChanged,

    /// <summary>Contents that are needed are in the archive alone.</summary>
    Offline,

    /// <summary>The request makes no sense, or not for this file.</summary>
    Invalid,

    /// <summary>There is one already.</summary>
    AlreadyExists,

    /// <summary>The file is under retention, the mount is read-only, or the node belongs to another user.</summary>
    NotPermitted,

    /// <summary>No space is left, or a quota is used up.</summary>
    NoSpace,

    /// <summary>The format of the volume is too old for that, or changes of the file wait for the archive.</summary>
    Unavailable,

    /// <summary>A device fails, or the volume is damaged.</summary>
    Damaged,

    /// <summary>The node is older than this library and lacks the call.</summary>
    NodeTooOld,
}

/// <summary>A call to a volume failed. The message is a full sentence for people.</summary>
public sealed class ScoutFsException : IOException
{
    /// <summary>Made by this library; public for tests of programs that use it.</summary>
    /// <param name="error">What happened.</param>
    /// <param name="message">The same for people.</param>
    /// <param name="inner">What it came from.</param>
    public ScoutFsException(ScoutFsError error, string message, Exception? inner = null)
        : base(message, inner) => Error = error;

    /// <summary>What happened, for programs.</summary>
    public ScoutFsError Error { get; }

    /// <summary>Number that the same failure has on Linux (2 for ENOENT, 116 for ESTALE); 0: it has none.</summary>
    public int Errno { get; init; }
}
