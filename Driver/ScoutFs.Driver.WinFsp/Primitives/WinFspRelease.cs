using System;

namespace ScoutFs.Driver.WinFsp.Primitives;

/// <summary>A release of WinFsp, and what the front end may rely on with it.</summary>
/// <param name="Version">Major and minor version, which betas share with the final release.</param>
/// <param name="Build">Build number from the library's version resource; 0: it has none.</param>
public sealed record WinFspRelease(Version Version, int Build = 0)
{
    private const int FirstBetaBuild = 26112;

    private static readonly Version Fixed = new(2, 2);

    /// <summary>The oldest supported version.</summary>
    public static Version Oldest { get; } = new(2, 1);

    /// <summary>Whether volumes may be mounted with it.</summary>
    public bool IsSupported => Version >= Oldest;

    /// <summary>Whether it has the fixes of 2.2 Beta 2: two vulnerabilities, and the deadlock between a change
    /// notification and a rename.</summary>
    public bool HasFixes => Version > Fixed || (Version == Fixed && Build is 0 or > FirstBetaBuild);

    /// <summary>Whether its requests have the layout that <see cref="Hosting.CreationRetry"/> reads.</summary>
    internal bool HasKnownRequestLayout => IsSupported && Version <= Fixed;

    /// <inheritdoc/>
    public override string ToString() => (Build == 0 ? Version : new(Version.Major, Version.Minor, Build)).ToString();
}
