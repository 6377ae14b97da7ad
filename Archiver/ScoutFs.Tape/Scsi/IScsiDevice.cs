using System;
using System.Threading.Tasks;

namespace ScoutFs.Tape.Scsi;

/// <summary>A logical unit that executes one SCSI command at a time.</summary>
public interface IScsiDevice : IDisposable
{
    /// <summary>Its path or URL.</summary>
    string Name { get; }

    /// <summary>The longest transfer that the adapter claims to support.</summary>
    int MaxTransferBytes { get; }

    /// <summary>Completes an exclusive open, which another host's reservation can hinder. It may consume a unit
    /// attention. Returns false if other programs of this host can still open the drive.</summary>
    Task<bool> TryExcludeOthersAsync();

    /// <summary>Sends a command exactly once. It cannot be canceled, and is never repeated after a reconnection.
    /// </summary>
    /// <exception cref="TapeException">The transport has failed or timed out, so the outcome is unknown.</exception>
    ValueTask<ScsiResult> ExecuteAsync(
        ReadOnlyMemory<byte> cdb, ReadOnlyMemory<byte> dataOut, Memory<byte> dataIn, TimeSpan timeout);
}
