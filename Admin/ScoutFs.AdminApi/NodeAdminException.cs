using System;
using Grpc.Core;

namespace ScoutFs.AdminApi;

/// <summary>A call to a node failed. The message is a complete sentence for the user.</summary>
public sealed class NodeAdminException : Exception
{
    /// <summary>Called by <see cref="NodeAdminClient"/>.</summary>
    public NodeAdminException(StatusCode code, string message, Exception? inner = null)
        : base(message, inner) => Code = code;

    /// <summary>The gRPC status code, as documented for each call in admin.proto; <see cref="StatusCode.Unavailable"/>
    /// if no node responds.</summary>
    public StatusCode Code { get; }

    /// <summary>The Linux errno for calls of archive.proto that report one; otherwise 0.</summary>
    public int Errno { get; init; }
}
