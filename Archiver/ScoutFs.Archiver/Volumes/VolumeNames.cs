using System;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The name rules that apply to a mounted volume.</summary>
/// <remarks>Archivers share the files of a volume among themselves, so a file's fate must not depend on the host that
/// gets it. The first archiver that runs on Windows therefore stores its rules on the volume, and all follow them.
/// </remarks>
/// <param name="Shared">For policies and exclusions.</param>
/// <param name="Local">For paths that a command on this host takes and prints.</param>
internal sealed record VolumeNames(NameRules Shared, NameRules Local)
{
    /// <summary>Xattr of the root directory: "ignore" or "exact".</summary>
    public const string CaseXattr = "scoutfs.hide.archiver-case";

    /// <summary>Xattr of the root directory that selects the name mapping of Windows drives.</summary>
    public const string MapXattr = SettingNames.NameMapping;

    /// <summary>The value of <see cref="CaseXattr"/> for the rules of Windows.</summary>
    public static ReadOnlySpan<byte> Ignore => "ignore"u8;

    /// <summary>The rules on Linux of a volume that stores none.</summary>
    public static VolumeNames Exact { get; } = new(NameRules.Exact, NameRules.Exact);

    /// <summary>Archivers on Linux would use other shared rules, because the volume does not store them yet.</summary>
    public bool IsUnstored { get; private init; }

    /// <summary>The rules that follow from the xattrs of the root directory.</summary>
    /// <param name="storedCase">The value of <see cref="CaseXattr"/>, or null.</param>
    /// <param name="storedMap">The value of <see cref="MapXattr"/>, or null.</param>
    /// <param name="isWindows">The mount is a Windows drive.</param>
    public static VolumeNames Of(byte[]? storedCase, byte[]? storedMap, bool isWindows)
    {
        var windows = new NameRules(
            storedMap.AsSpan().StartsWith("sfm"u8) ? NameMap.Sfm : NameMap.Sfu, IgnoresCase(storedCase) ?? isWindows);
        return new VolumeNames(windows.IgnoresCase ? windows : NameRules.Exact, isWindows ? windows : NameRules.Exact)
        {
            IsUnstored = isWindows && storedCase is null,
        };
    }

    /// <summary>Interprets a value of <see cref="CaseXattr"/>; null if there is none.</summary>
    public static bool? IgnoresCase(byte[]? storedCase) => storedCase?.AsSpan().StartsWith(Ignore);
}
