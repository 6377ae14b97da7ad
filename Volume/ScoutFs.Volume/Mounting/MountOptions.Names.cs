using System;
using System.Collections.Generic;
using System.Globalization;

namespace ScoutFs.Volume.Mounting;

/// <content>Access by name to the options that may change while mounted.</content>
public sealed partial record MountOptions
{
    /// <summary>Names and values of the options that may change while mounted.</summary>
    public IReadOnlyList<(string Name, string Value)> List()
    {
        static string Text(double value) => value.ToString("0", CultureInfo.InvariantCulture);
        return
        [
            ("data_prealloc_blocks", DataPreallocBlocks.ToString(CultureInfo.InvariantCulture)),
            ("data_prealloc_contig_only", DataPreallocContigOnly ? "1" : "0"),
            ("ino_alloc_per_lock", Text(InoAllocPerLock)),
            ("lock_idle_count", Text(LockIdleCount)),
            ("log_merge_wait_timeout_ms", Text(LogMergeWaitTimeout.TotalMilliseconds)),
            ("orphan_scan_delay_ms", Text(OrphanScanDelay.TotalMilliseconds)),
            ("space_wait_seconds", Text(SpaceWait.TotalSeconds)),
            ("srch_compact_delay_ms", Text(SrchCompactDelay.TotalMilliseconds)),
        ];
    }

    /// <summary>Creates a copy of the options with one value changed.</summary>
    /// <param name="name">Name of an option that may change while mounted.</param>
    /// <param name="value">Decimal number.</param>
    /// <param name="changed">The new options, valid.</param>
    /// <param name="error">On failure, the error message.</param>
    public bool TryChange(string name, string value, out MountOptions changed, out string error)
    {
        changed = this;
        if (!ulong.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number))
        {
            error = $"{name} cannot be \"{value}\"; it must be a whole number.";
            return false;
        }

        // Clamping is safe: int.MaxValue is outside the valid range of every option that uses it.
        int small = (int)Math.Min(number, int.MaxValue);
        var time = TimeSpan.FromMilliseconds(small);
        var next = name switch
        {
            "data_prealloc_blocks" => this with { DataPreallocBlocks = number },
            "data_prealloc_contig_only" => this with { DataPreallocContigOnly = number != 0 },
            "ino_alloc_per_lock" => this with { InoAllocPerLock = number },
            "lock_idle_count" => this with { LockIdleCount = small },
            "log_merge_wait_timeout_ms" => this with { LogMergeWaitTimeout = time },
            "orphan_scan_delay_ms" => this with { OrphanScanDelay = time },
            "space_wait_seconds" => this with { SpaceWait = TimeSpan.FromSeconds(small) },
            "srch_compact_delay_ms" => this with { SrchCompactDelay = time },
            _ => null,
        };
        error = next is null
            ? $"Option {name} does not exist or cannot be changed while mounted."
            : name == "data_prealloc_contig_only" && number > 1
                ? $"data_prealloc_contig_only is {number}; it must be 0 or 1."
                : next.Validate() ?? "";
        if (error.Length > 0)
            return false;
        changed = next!;
        return true;
    }
}
