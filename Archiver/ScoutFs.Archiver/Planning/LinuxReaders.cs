using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Planning;

/// <summary>Protects readers on kernel-module nodes: only their own mount knows that they wait for a released file,
/// and the archiver cannot run there.</summary>
internal static class LinuxReaders
{
    /// <summary>Why no file of the volume may be released, and what to do; null if files may be.</summary>
    public static async Task<string?> WhyNotReleaseAsync(
        IArchiveVolume volume, ReleaseSettings settings, CancellationToken cancellationToken) =>
        !settings.AreLinuxReadersServed && await volume.AllowsLinuxNodesAsync(cancellationToken)
            ? "Files are copied but not released: the volume allows Linux kernel-module nodes, where a reader of a "
                + "released file would wait forever. If another agent stages files for them, set "
                + "release.linuxReadersServed to true."
            : null;
}
