using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Tape.Scsi;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>A disk of an iSCSI target, as one machine sees it: over a session of its own.</summary>
/// <remarks>One command at a time, since libiscsi knows no threads.</remarks>
internal sealed class IscsiDisk : IBlockDevice, IScsiPath
{
    private const int MaxBytes = 256 << 10;

    private readonly Lock _mutex = new();
    private readonly int _sectorBytes;
    private IscsiSession? _session;
    private volatile bool _isStopped;

    public IscsiDisk(string portal, string target, int lun, string initiator)
    {
        Name = $"{initiator}, disk {lun}";
        _session = IscsiSession.Open($"iscsi://{portal}/{target}/{lun}", initiator, isExclusive: false);

        // READ CAPACITY (16).
        byte[] answer = new byte[32];
        var reply = ExecuteAgain([0x9e, 0x10, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 32, 0, 0], [], answer);
        Assert.That(reply.Outcome, Is.EqualTo(ScsiOutcome.Done), reply.Text);
        _sectorBytes = BinaryPrimitives.ReadInt32BigEndian(answer.AsSpan(8));
        SizeBytes = (BinaryPrimitives.ReadInt64BigEndian(answer) + 1) * _sectorBytes / 4096 * 4096;
    }

    public string Name { get; }

    public long SizeBytes { get; }

    public bool IsWritable => true;

    /// <summary>What was sent to the disk.</summary>
    public long CountCommands { get; private set; }

    /// <summary>Fails all later reads and writes, as if the process that sends them had died.</summary>
    public void StopTransfers() => _isStopped = true;

    public ScsiReply Execute(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer)
    {
        lock (_mutex)
        {
            ObjectDisposedException.ThrowIf(_session is null, this);
            CountCommands++;
            try
            {
                var result = _session.Execute(command, parameters, answer, TimeSpan.FromSeconds(20));
                return ScsiReply.Of(result.Status, result.Sense.Span, Math.Min(result.TransferredBytes, answer.Length));
            }
            catch (TapeException error)
            {
                return new ScsiReply(ScsiOutcome.Failed, Text: error.Message);
            }
        }
    }

    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        ReadAsync(offsetBytes, [buffer], cancellationToken);

    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
        new(Task.Run(() =>
        {
            var error = FsError.None;
            foreach (var buffer in buffers)
            {
                for (int at = 0; at < buffer.Length && error == FsError.None; at += MaxBytes)
                {
                    var part = buffer.Span[at..Math.Min(buffer.Length, at + MaxBytes)];
                    error = Transfer(0x88, offsetBytes + at, [], part);
                }

                offsetBytes += buffer.Length;
            }

            return error;
        }));

    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        WriteAsync(offsetBytes, [buffer], cancellationToken);

    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
        new(Task.Run(() =>
        {
            var error = FsError.None;
            foreach (var buffer in buffers)
            {
                for (int at = 0; at < buffer.Length && error == FsError.None; at += MaxBytes)
                {
                    var part = buffer.Span[at..Math.Min(buffer.Length, at + MaxBytes)];
                    error = Transfer(0x8a, offsetBytes + at, part, []);
                }

                offsetBytes += buffer.Length;
            }

            return error;
        }));

    // SYNCHRONIZE CACHE (10), all of the disk.
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) =>
        new(Task.Run(() => ErrorOf(ExecuteAgain([0x35, 0, 0, 0, 0, 0, 0, 0, 0, 0], [], []))));

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        lock (_mutex)
        {
            _session?.Dispose();
            _session = null;
        }
    }

    private FsError Transfer(byte code, long offsetBytes, ReadOnlySpan<byte> source, Span<byte> target)
    {
        if (_isStopped)
            return FsError.Io;
        byte[] command = new byte[16];
        command[0] = code;
        BinaryPrimitives.WriteInt64BigEndian(command.AsSpan(2), offsetBytes / _sectorBytes);
        BinaryPrimitives.WriteInt32BigEndian(command.AsSpan(10), (source.Length + target.Length) / _sectorBytes);
        return ErrorOf(ExecuteAgain(command, source, target));
    }

    // As an operating system does: what a disk has to say besides is nothing to its users.
    private ScsiReply ExecuteAgain(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer)
    {
        ScsiReply reply;
        int turns = 0;
        do
            reply = Execute(command, parameters, answer);
        while (reply.Outcome == ScsiOutcome.Again && turns++ < 5);
        return reply;
    }

    private static FsError ErrorOf(ScsiReply reply) => reply.Outcome switch
    {
        ScsiOutcome.Done => FsError.None,
        ScsiOutcome.Conflict => FsError.Isolated,
        _ => FsError.Io,
    };
}
