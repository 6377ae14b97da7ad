using System;
using Grpc.Core;

namespace ScoutFs.AdminApi;

/// <summary>A node did not do what it was asked; the message is a full sentence for the user.</summary>
public sealed class NodeAdminException : Exception
{
    /// <summary>Made by <see cref="NodeAdminClient"/>.</summary>
    public NodeAdminException(StatusCode code, string message, Exception? inner = null)
        : base(message, inner) => Code = code;

    /// <summary>The kind of failure, as admin.proto names it for each call; <see cref="StatusCode.Unavailable"/> when
    /// no node answers.</summary>
    public StatusCode Code { get; }

    /// <summary>Number of the error on Linux, where archive.proto tells one; else 0.</summary>
    public int Errno { get; init; }
}
