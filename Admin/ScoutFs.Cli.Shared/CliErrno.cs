using System;
using System.Collections.Frozen;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Shared;

/// <summary>Linux errno values and their strerror(3) texts. Used on Windows too, because scripts compare
/// them.</summary>
internal static class CliErrno
{
    public const int NotPermitted = 1;
    public const int NoEntry = 2;
    public const int Io = 5;
    public const int BadAddress = 14;
    public const int OtherDevice = 18;
    public const int Invalid = 22;
    public const int NotTty = 25;
    public const int TextBusy = 26;
    public const int OutOfRange = 34;
    public const int Overflow = 75;
    public const int NotSupported = 95;
    public const int Stale = 116;

    private static readonly FrozenDictionary<int, string> Texts = Enum.GetValues<FsError>()
        .GroupBy(CliErrors.NumberOf)
        .ToFrozenDictionary(same => same.Key, same => CliErrors.TextOf(same.First()));

    /// <summary>Text and number: "Stale file handle (116)".</summary>
    public static string Describe(int errno) => $"{TextOf(errno)} ({errno})";

    /// <summary>The strerror(3) text.</summary>
    public static string TextOf(int errno) => Texts.GetValueOrDefault(errno)
        ?? (OperatingSystem.IsLinux() ? Marshal.GetPInvokeErrorMessage(errno) : $"Unknown error {errno}");
}
