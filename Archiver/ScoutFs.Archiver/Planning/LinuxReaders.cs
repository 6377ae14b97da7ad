using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Planning;

/// <summary>Protects readers on kernel-module nodes: only their own mount knows that they wait for a released file,
/// and the archiver cannot run there. Each such node needs one of the <see cref="Forwarders"/>.</summary>
internal static class LinuxReaders
{
    /// <summary>Why no file of the volume may be released, and what to do; null if files may be.</summary>
    public static async Task<string?> WhyNotReleaseAsync(
        IArchiveVolume volume, ReleaseSettings settings, CancellationToken cancellationToken)
    {
        if (settings.AreLinuxReadersServed || !await volume.MayHaveLinuxNodesAsync(cancellationToken))
            return null;
        var lacking = (await Forwarders.ReadAsync(volume, cancellationToken)).Lacking;
        return lacking is []
            ? null
            : "Files are copied but not released: Linux kernel-module nodes may be mounted (see \"scoutfs "
                + "linux-nodes\"), where a reader of a released file would wait forever. Run \"scoutfs "
                + $"forward-recalls\" on {(lacking is null ? "each of them" : string.Join(" and ", lacking))}. If "
                + "another agent stages files for those nodes, set release.linuxReadersServed to true.";
    }
}
