using System.Collections.Immutable;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Settings that all nodes must share: the name mapping and the ID mapping. They are stored in xattrs of the
/// volume's root directory.</summary>
public static class SharedSettings
{
    /// <summary>Xattr that selects the name mapping: "sfu" (the default) or "sfm".</summary>
    public const string NameMapXattr = SettingNames.NameMapping;

    /// <summary>Xattr with the explicit ID mappings, in the format of <see cref="IdList"/>.</summary>
    public const string IdMapXattr = SettingNames.IdMap;

    /// <summary>Xattr that selects the source of all other IDs: "directory" (the domain's directory service) or
    /// "computed" (the default).</summary>
    public const string IdSourceXattr = SettingNames.IdSource;

    /// <summary>Merges the volume's settings into the mount options.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="options">This host's options.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="WinFspException">A setting is unreadable or invalid.</exception>
    public static async ValueTask<WinFspOptions> ApplyAsync(
        FileSystem fs, WinFspOptions options, CancellationToken cancellationToken)
    {
        string names = await ReadAsync(fs, NameMapXattr, cancellationToken);
        if (names is not ("" or "sfu" or "sfm"))
        {
            throw new WinFspException(
                $"The volume uses the name mapping \"{names}\" ({NameMapXattr} on its root directory), which this "
                + "version does not support. Use a newer version.");
        }

        string ids = await ReadAsync(fs, IdMapXattr, cancellationToken);
        if (!IdList.TryParse(ids, out ImmutableArray<IdMapEntry> entries, out string fault))
        {
            throw new WinFspException(
                $"The volume's ID map is invalid: {fault} Remove it with \"scoutfs volume setxattr -x META "
                + $"DATA / {IdMapXattr}\", then create a new one with \"scoutfs volume windows\".");
        }

        string source = await ReadAsync(fs, IdSourceXattr, cancellationToken);
        if (source is not ("" or "computed" or "directory"))
        {
            throw new WinFspException(
                $"The volume uses the ID source \"{source}\" ({IdSourceXattr} on its root directory), which this "
                + "version does not support. Use a newer version.");
        }

        return options with
        {
            HasMacNames = names == "sfm",
            Ids = entries,
            UsesDirectoryIds = source == "directory",
        };
    }

    private static async ValueTask<string> ReadAsync(FileSystem fs, string name, CancellationToken cancellationToken)
    {
        var (error, value) = await fs.GetXattrAsync(
            FormatConstants.RootIno, System.Text.Encoding.ASCII.GetBytes(name), cancellationToken);
        return error switch
        {
            FsError.None => System.Text.Encoding.UTF8.GetString(value).TrimEnd('\n'),
            FsError.NoXattr => "",
            _ => throw new WinFspException(
                $"Cannot read {name} on the volume's root directory ({FsErrorTable.TextOf(error)}). Check the "
                + "volume."),
        };
    }
}
