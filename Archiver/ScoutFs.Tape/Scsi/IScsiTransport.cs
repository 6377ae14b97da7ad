using System;

namespace ScoutFs.Tape.Scsi;

/// <summary>The blocking calls behind an <see cref="IScsiDevice"/>. Not thread-safe.</summary>
internal interface IScsiTransport : IDisposable
{
    /// <inheritdoc cref="IScsiDevice.MaxTransferBytes"/>
    int MaxTransferBytes { get; }

    /// <inheritdoc cref="IScsiDevice.ExecuteAsync"/>
    ScsiResult Execute(ReadOnlySpan<byte> cdb, ReadOnlySpan<byte> dataOut, Span<byte> dataIn, TimeSpan timeout);

    /// <inheritdoc cref="IScsiDevice.TryExcludeOthersAsync"/>
    bool TryExcludeOthers() => true;

    /// <summary>Called every second between commands, for transports whose target expects signs of life.</summary>
    void KeepAlive()
    {
    }
}
