using System;

namespace ScoutFs.Devices;

/// <summary>One path from this host to a disk, for sending SCSI commands. The disk tracks registrations per
/// path.</summary>
public interface IScsiPath : IDisposable
{
    /// <summary>Its name, for messages.</summary>
    string Name { get; }

    /// <summary>Sends a command and waits a few seconds at most for the reply. Not thread-safe.</summary>
    /// <param name="command">Command descriptor block.</param>
    /// <param name="parameters">Data-out buffer; may be empty.</param>
    /// <param name="answer">Data-in buffer; may be empty. At most one of the two buffers is used.</param>
    ScsiReply Execute(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer);
}
