using System;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Devices;

/// <summary>Explains failed commands.</summary>
internal static class ResponseErrors
{
    /// <summary>Names the device, the command, the cause and the next step, and adds the raw sense data.</summary>
    public static TapeException ToException(this Response response, string device)
    {
        var (fault, cause, advice) = Classify(response);
        string deferred = response.IsDeferred ? " because of an earlier, buffered command" : "";
        string detail = Describe(response.Code) is { } text ? ", " + text : "";
        string codes = response.Key == SenseKey.Absent
            ? $"status {response.Result.Status:x2}h"
            : $"{(int)response.Key:x}/{response.Code >> 8:x2}/{response.Code & 0xff:x2}";
        var sense = response.Result.Sense.Span.TrimEnd((byte)0);
        string raw = sense.IsEmpty ? "" : ", sense " + Convert.ToHexStringLower(sense);
        return new TapeException(
            fault, $"{device}: {response.Command} failed{deferred}: {cause}{detail} ({codes}{raw}). {advice}")
        {
            IsEndMissing = response.Code == 0x1403,
            IsOfMediaType = response.Code is (>= 0x3000 and <= 0x3002) or 0x3004 or 0x3005,
            IsKeyMissing = response.Code is 0x7401 or 0x7403,
        };
    }

    private static (TapeFault Fault, string Cause, string Advice) Classify(Response response) => response switch
    {
        { IsConflict: true } =>
            (TapeFault.Reserved, "reservation conflict", "Stop the other host's use of the device, or reset it."),
        { Key: SenseKey.UnitAttention } =>
            (TapeFault.Reset, "unit attention", "If this recurs, check the cable, and which other hosts use it."),
        { IsEmpty: true } => (TapeFault.NoMedium, "no cartridge is loaded", "Insert one."),
        { IsBusy: true } => (TapeFault.Device, "the device is busy", "Check its panel, and retry."),
        { Key: SenseKey.DataProtect, Code: 0x5a02 } => (
            TapeFault.Reset,
            "append-only mode has prevented an overwrite",
            "Check which other program has moved the tape."),
        { Code: 0x1001 } =>
            (TapeFault.Reset, "a block has arrived with a wrong checksum", "Check the cable and the adapter."),
        { Key: SenseKey.DataProtect, Code: 0x2702 or 0x2703 } =>
            (TapeFault.Device, "a setting of the drive forbids writes", "Reset the drive."),
        { Key: SenseKey.DataProtect, Code: not ((>= 0x3000 and <= 0x3006) or (>= 0x7400 and <= 0x74ff)) } =>
            (TapeFault.Protected, "the cartridge is protected", "Check its switch and its type."),
        { Code: (>= 0x3000 and <= 0x30ff) or (>= 0x7400 and <= 0x74ff) } =>
            (TapeFault.Incompatible, "unusable cartridge", "Check that it suits the drive."),
        { Key: SenseKey.VolumeOverflow } or { Key: SenseKey.MediumError, Code: 0x0002 } or { IsEndOfMedium: true } =>
            (TapeFault.Overflow, "the tape is at its end", "Use another cartridge."),
        { Key: SenseKey.MediumError or SenseKey.BlankCheck } =>
            (TapeFault.Medium, "medium error", "Clean the drive, and verify the cartridge."),
        { Key: SenseKey.NotReady or SenseKey.HardwareError } when MayBeOfCartridge(response.Code) =>
            (TapeFault.Medium, "the drive cannot use the cartridge", "Check both."),
        { Key: SenseKey.NotReady } => (TapeFault.Device, "not ready", "Check the device's panel and doors."),
        { Key: SenseKey.HardwareError } => (TapeFault.Device, "hardware error", "Check the device's panel."),
        { Key: SenseKey.AbortedCommand } => (TapeFault.Device, "aborted command", "Check the cable and the adapter."),
        { IsUnsupported: true } => (TapeFault.Device, "illegal request", "Check the device's state and settings."),
        _ => (TapeFault.Device, "unexpected response", "Look the code up in the device's manual."),
    };

    // Drives report these with other sense keys too: errors of servo tracks, format, memory chip, load and mechanism.
    private static bool MayBeOfCartridge(int code) => code is 0x0410 or 0x3b00 or 0x5300 or 0x5301 or 0x5304
        || code >> 8 is 0x09 or 0x0c or 0x11 or 0x14 or 0x31 or 0x33 or 0x50 or 0x51 or 0x52;

    private static string? Describe(int code) => (code >> 8, code & 0xff) switch
    {
        (0x04, 0x01) => "becoming ready",
        (0x04, 0x03) => "an operator must intervene",
        (0x04, 0x10) or (0x11, 0x12) => "the cartridge's memory chip is unreadable",
        (0x04, 0x12) => "offline",
        (0x04, 0x18) => "a door is open",
        (0x09, _) => "the head cannot follow the track",
        (0x0c, _) => "write error",
        (0x11, _) => "unrecovered read error",
        (0x14, 0x03) => "the end-of-data mark is missing",
        (0x14, _) => "recorded data was not found",
        (0x15, _) or (0x3b, 0x00) => "positioning error",
        (0x20, 0x00) => "unsupported command",
        (0x21, 0x01) => "invalid element address",
        (0x24 or 0x26, _) => "unsupported parameter",
        (0x25, _) => "no such LUN",
        (0x27, _) => "write protection is on",
        (0x28, _) => "a cartridge may have been changed",
        (0x29, _) => "power-on, reset or lost connection",
        (0x2a, >= 0x03 and <= 0x05) => "another host has removed the reservation",
        (0x2a, _) => "settings were changed",
        (0x30, <= 0x02) => "the drive cannot read this type or format",
        (0x30, 0x04 or 0x05) => "the drive cannot write this type or format",
        (0x30, 0x03) => "it is a cleaning cartridge",
        (0x30, 0x07 or 0x13) => "cleaning has failed or the cleaning cartridge is used up",
        (0x30, 0x0c) => "WORM data cannot be overwritten",
        (0x31, _) => "the tape's format is corrupt",
        (0x3b, 0x0d) => "the destination is full",
        (0x3b, 0x0e) => "the source is empty",
        (0x3b, 0x11 or 0x12) => "a magazine is open or missing",
        (0x3b, 0x18 or 0x1a) => "the slot or drive is disabled or missing",
        (0x40 or 0x41, _) => "a self-test or the data path has failed",
        (0x44, _) => "internal failure",
        (0x47 or 0x4b, _) => "transfer error",
        (0x50, _) => "the drive cannot append here",
        (0x52, _) => "the cartridge is faulty",
        (0x53, 0x02 or 0x03) => "a host has locked the cartridge in (if that host has died, reset the drive)",
        (0x53, _) => "loading or ejecting has failed",
        (0x74, _) => "the drive lacks an encryption key",
        _ => null,
    };
}
