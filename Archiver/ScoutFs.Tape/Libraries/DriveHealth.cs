using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Tape.Libraries;

/// <summary>What is known about a drive, whichever host uses it. It outlasts the process.</summary>
/// <param name="Name">The drive, as the configuration names it.</param>
/// <param name="Accepts">The media types that it has used.</param>
/// <param name="Rejects">The media types that it has refused and another drive has then used.</param>
public sealed record DriveHealth(string Name, IReadOnlyList<string> Accepts, IReadOnlyList<string> Rejects)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(10);

    /// <summary>An administrator has taken it out of use.</summary>
    public bool IsDisabled { get; init; }

    /// <summary>The failure that singles it out; null if it has worked since.</summary>
    public string? Fault { get; init; }

    /// <summary>When that happened.</summary>
    public DateTimeOffset? FailedAt { get; init; }

    /// <summary>Its failures since it last worked.</summary>
    public int FailureCount { get; init; }

    /// <summary>How long its last change of cartridges took.</summary>
    public double MountSeconds { get; init; }

    /// <summary>A drive about which nothing is known.</summary>
    public static DriveHealth New(string name) => new(name, [], []);

    /// <summary>What an administrator must do about it; null: nothing.</summary>
    public string? FindProblem() => IsDisabled || Fault is null ? null
        : $"The drive {Name} has failed, so the mover prefers the others. {Fault} Then run \"scoutfs-archiver tape "
            + $"enable {Name}\"; or stop its use with \"tape disable {Name}\".";

    /// <summary>Whether work avoids it. Each further failure doubles that time, up to about a day.</summary>
    internal bool IsAvoided(DateTimeOffset now) =>
        FailedAt is { } at && (now - at).Duration() < FirstPause * (1 << Math.Clamp(FailureCount - 1, 0, 7));

    /// <summary>The health after a failure.</summary>
    internal DriveHealth WithFailure(string fault, DateTimeOffset now) =>
        this with { Fault = fault, FailedAt = now, FailureCount = FailureCount + 1 };

    /// <summary>The health after work on a cartridge has succeeded.</summary>
    internal DriveHealth WithSuccess(string barcode) => this with
    {
        Fault = null,
        FailedAt = null,
        FailureCount = 0,
        Accepts = [.. Accepts.Union(TypeOf(barcode))],
        Rejects = [.. Rejects.Except(TypeOf(barcode))],
    };

    /// <summary>The health after it has refused a cartridge that another drive takes.</summary>
    internal DriveHealth WithRejection(string barcode) => this with
    {
        Accepts = [.. Accepts.Except(TypeOf(barcode))],
        Rejects = [.. Rejects.Union(TypeOf(barcode))],
    };

    /// <summary>Whether it is known to refuse the type of a cartridge.</summary>
    internal bool Refuses(string barcode) => Rejects.Intersect(TypeOf(barcode)).Any();

    // A barcode has six characters, and then the media type, unless the library omits that.
    private static string[] TypeOf(string barcode) =>
        barcode is [_, _, _, _, .., >= 'A' and <= 'Z', _] ? [barcode[^2..]] : [];
}
