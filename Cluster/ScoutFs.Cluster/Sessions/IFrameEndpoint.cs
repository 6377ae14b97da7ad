using System;

namespace ScoutFs.Cluster.Sessions;

/// <summary>One end of a session as a transport sees it: the source and sink of frames.</summary>
/// <remarks>
/// <para>A transport serializes the calls of each direction and makes none after <see cref="OnDisconnected"/>. It must
/// hold no lock during a call, because endpoints call their owners.</para>
/// <para>Each call names its connection. An endpoint ignores calls for a connection that has been replaced.</para>
/// </remarks>
public interface IFrameEndpoint
{
    /// <summary>Copies the next frame to be sent.</summary>
    /// <param name="link">The connection.</param>
    /// <param name="into">At least <see cref="ReliableSession.MaxFrameBytes"/>.</param>
    /// <returns>Its length in bytes; 0 if there is none until <see cref="IFrameLink.NotifyFrames"/>.</returns>
    int TakeFrame(IFrameLink link, Span<byte> into);

    /// <summary>One whole frame has arrived.</summary>
    /// <returns>False when the connection must be closed.</returns>
    bool OnFrame(IFrameLink link, ReadOnlySpan<byte> frame);

    /// <summary>The connection has closed.</summary>
    void OnDisconnected(IFrameLink link);
}

/// <summary>Extensions to the kernel module's protocol. These are bits of the hello; never renumber them.</summary>
[Flags]
public enum LinkFeatures : ulong
{
    /// <summary>No extensions.</summary>
    None = 0,

    /// <summary>The commands for share modes.</summary>
    ShareModes = 1,

    /// <summary>The command for change notices.</summary>
    Notices = 2,

    /// <summary>The command for file locks.</summary>
    FileLocks = 16,

    /// <summary>The command for checkpoints.</summary>
    Checkpoints = 32,

    /// <summary>The command for changes of a running cluster.</summary>
    Admin = 64,

    /// <summary>The leader may grant write mode for a read request.</summary>
    Promotions = 128,

    /// <summary>All extensions that this release supports.</summary>
    All = ShareModes | Notices | FileLocks | Checkpoints | Admin | Promotions,
}

/// <summary>A connection as one of its ends sees it.</summary>
/// <remarks>Thread-safe. Calls never block or call back, so the caller may hold any lock.</remarks>
public interface IFrameLink
{
    /// <summary>The features that both ends support.</summary>
    LinkFeatures Features => LinkFeatures.All;

    /// <summary>Signals that the endpoint may have frames to send.</summary>
    void NotifyFrames();

    /// <summary>Closes the connection; both ends are notified asynchronously.</summary>
    void Close();
}
