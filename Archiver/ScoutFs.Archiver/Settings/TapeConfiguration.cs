using System;
using System.Linq;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Settings;

/// <summary>The configuration keys of a tape store.</summary>
internal static class TapeConfiguration
{
    /// <summary>Reads the group "tape" of a store; null if it has none.</summary>
    public static TapeSettings? TryRead(SettingsReader reader, string key)
    {
        string changer = reader.Text($"{key}:changer", "");
        var tape = new TapeSettings(changer.Length > 0 ? changer : null, reader.Texts($"{key}:drives"));
        ulong? size = reader.Size($"{key}:cacheSize");
        int? delay = Number("delaySeconds", 0, 604_800), writers = Number("maxWriters", 1, 1000);
        int? days = Number("verifyDays", 0, 36_500);
        var scratch = reader.Texts($"{key}:scratch");
        bool keepsKeys = reader.Text($"{key}:keepDriveKeys", "") is not ""
            && reader.Choice($"{key}:keepDriveKeys", ("true", true), ("false", false));
        if (tape is { Changer: null, Drives: [] } && size is null && (delay ?? writers ?? days) is null && !keepsKeys
            && scratch is [])
            return null;
        if (changer is "" && scratch is not [])
            throw reader.Refusal($"{key}:scratch", "a scratch pool needs a changer");
        if (tape.Drives is [] || tape.Drives.Any(string.IsNullOrWhiteSpace))
            throw reader.Refusal(
                $"{key}:drives", "it must name the drives. \"scoutfs-archiver tape discover\" lists them");
        if (tape is { Changer: null, Drives.Count: > 1 })
            throw reader.Refusal($"{key}:changer", "several drives need a changer");
        return size is < 1 << 20 or > long.MaxValue
            ? throw reader.Refusal($"{key}:cacheSize", "it must be a size of 1M or more, such as 500G")
            : tape with
            {
                KeepsDriveKeys = keepsKeys,
                CacheBytes = (long?)size ?? tape.CacheBytes,
                Delay = delay is { } seconds ? TimeSpan.FromSeconds(seconds) : tape.Delay,
                MaxWriters = writers ?? tape.MaxWriters,
                VerifyEvery = days is { } count ? TimeSpan.FromDays(count) : tape.VerifyEvery,
                Scratch = scratch,
            };

        int? Number(string name, int min, int max) =>
            reader.Text($"{key}:{name}", "") is "" ? null : reader.Number($"{key}:{name}", min, max);
    }
}
