using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>Gives copies the extended attributes of their originals, access control lists among them, and takes off
/// what these have no more.</summary>
internal sealed class ImportXattrs(ImportTarget target, ImportSummary summary)
{
    /// <summary>Makes the attributes of a copy those of its original.</summary>
    /// <param name="ino">The copy.</param>
    /// <param name="found">What it was before; null: it was just created.</param>
    /// <param name="xattrs">Of the original.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>True when something was changed.</returns>
    public async ValueTask<bool> CopyAsync(
        ulong ino, InodeItem? found, List<ImportXattr> xattrs, CancellationToken cancellationToken)
    {
        // One that never had any counts none.
        var old = found is { } item && item.NextXattrId != 0UL
            ? await target.ReadXattrsAsync(ino, cancellationToken)
            : [];
        bool hasChanged = false;
        foreach (var xattr in xattrs)
        {
            int at = old.FindIndex(other => other.Name.AsSpan().SequenceEqual(xattr.Name));
            bool isSame = at >= 0 && xattr.Value is not null && old[at].Value.AsSpan().SequenceEqual(xattr.Value);
            if (at >= 0)
                old.RemoveAt(at);
            if (isSame)
                continue;
            string? fault = xattr.Value is null
                ? xattr.Fault
                : await target.TrySetXattrAsync(ino, xattr, cancellationToken);
            hasChanged |= fault is null;
            if (fault is not null)
                summary.AddLoss($"extended attribute {NamespaceOf(xattr.Name)}*: {fault}");
        }

        foreach (var gone in old)
        {
            if (!CanBeGone(gone.Name))
                continue;
            await target.RemoveXattrAsync(ino, gone.Name, cancellationToken);
            hasChanged = true;
        }

        return hasChanged;
    }

    // What archives note about a file stays with its copy, and what a tree does not show is not missing there: only
    // root sees trusted ones, and other systems have none.
    private static bool CanBeGone(ReadOnlySpan<byte> name) => OperatingSystem.IsLinux()
        && !name.StartsWith("scoutfs."u8)
        && (Environment.IsPrivilegedProcess || !name.StartsWith("trusted."u8));

    private static string NamespaceOf(ReadOnlySpan<byte> name) =>
        NameText.Printable(name[..(name.IndexOf((byte)'.') + 1)]);
}
