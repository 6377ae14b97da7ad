using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Settings;

/// <summary>The volume setting that all nodes share and read only when they mount: the name mapping.</summary>
public static class SharedSettings
{
    /// <summary>Xattr that selects the name mapping: "sfu" (the default) or "sfm".</summary>
    public const string NameMapXattr = SettingNames.NameMapping;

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

        return options with { HasMacNames = names == "sfm" };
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
