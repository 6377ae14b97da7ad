using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.Tests.TapeDevices;

/// <summary>A device that gives prepared responses in order, and records the commands in hex.</summary>
internal sealed class ScriptedDevice(params IEnumerable<ScriptedDevice.Step> steps) : IScsiDevice
{
    private readonly Queue<Step> _steps = new(steps);

    public static Step Good { get; } = new();

    public static Step Conflict { get; } = new(Status: 0x18);

    public static Step Reset { get; } = Sense(6, 0x2900);

    public static Step Unsupported { get; } = Sense(5, 0x2400);

    public string Name => "/dev/sg7";

    public int MaxTransferBytes { get; init; } = 1 << 20;

    public List<string> Commands { get; } = [];

    public List<string> Parameters { get; } = [];

    public List<TimeSpan> Timeouts { get; } = [];

    public bool IsDisposed { get; private set; }

    /// <summary>Sense data in the fixed format. The key includes the bits FILEMARK, EOM and ILI.</summary>
    public static Step Sense(int key, int code, int? information = null) =>
        new(2, $"{(information is null ? 0x70 : 0xf0):x2}00{key:x2}{information ?? 0:x8}0a00000000{code:x4}00000000");

    public static Step Returns(string hex) => new(Reply: hex);

    public static byte[] Bytes(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));

    public ValueTask<ScsiResult> ExecuteAsync(
        ReadOnlyMemory<byte> cdb, ReadOnlyMemory<byte> dataOut, Memory<byte> dataIn, TimeSpan timeout)
    {
        Commands.Add(Convert.ToHexStringLower(cdb.Span));
        Parameters.Add(Convert.ToHexStringLower(dataOut.Span));
        Timeouts.Add(timeout);
        var step = _steps.Dequeue();
        byte[] reply = Bytes(step.Reply ?? "");
        reply.CopyTo(dataIn);
        int length = step.Length ?? (step.Reply is null ? dataOut.Length + dataIn.Length : reply.Length);
        return new(new ScsiResult(step.Status, Bytes(step.SenseHex), length));
    }

    public Task<bool> TryExcludeOthersAsync() => Task.FromResult(true);

    public void Dispose() => IsDisposed = true;

    public sealed record Step(byte Status = 0, string SenseHex = "", string? Reply = null, int? Length = null);
}
