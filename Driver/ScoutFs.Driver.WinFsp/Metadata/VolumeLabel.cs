using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Metadata;

/// <summary>Size, free space and label of a volume.</summary>
internal readonly record struct VolumeSizeAndLabel(ulong TotalBytes, ulong FreeBytes, string Label);

/// <summary>Reads the size and label of the volume, and sets the label.</summary>
internal sealed class VolumeLabel(FileSystem fs, WinFspOptions options, OpenFiles open)
{
    private static readonly byte[] LabelXattr = System.Text.Encoding.ASCII.GetBytes(SettingNames.Label);

    private readonly FileSystem _fs = fs;
    private readonly WinFspOptions _options = options;
    private readonly OpenFiles _open = open;

    /// <summary>Reads size, free space and label.</summary>
    public async ValueTask<NtResult<VolumeSizeAndLabel>> GetVolumeAsync(CancellationToken cancellationToken)
    {
        var (error, space) = await _fs.GetSpaceAsync(cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        (error, byte[] label) = await _fs.GetXattrAsync(FormatConstants.RootIno, LabelXattr, cancellationToken);
        if (error is not (FsError.None or FsError.NoXattr))
            return StatusMap.Of(error);
        return new VolumeSizeAndLabel(
            space.TotalDataBlocks * FormatConstants.SmallBlockBytes,
            space.AvailableDataBlocks * FormatConstants.SmallBlockBytes,
            label.Length > 0 ? System.Text.Encoding.UTF8.GetString(label) : _options.Label);
    }

    /// <summary>Sets the label. An empty label restores the configured one.</summary>
    /// <remarks>The request does not identify its caller. Windows allows it through a write handle to the volume, which
    /// only administrators can open, or to the root directory, which users may be able to open.</remarks>
    /// <returns>Size and label; AccessDenied if the request could come from a non-administrator.</returns>
    public async ValueTask<NtResult<VolumeSizeAndLabel>> SetLabelAsync(
        string label, CancellationToken cancellationToken)
    {
        if (_open.IsOpenOfUser(FormatConstants.RootIno, AccessRights.WriteData))
            return NtStatus.AccessDenied;
        byte[]? value = label.Length > 0 ? System.Text.Encoding.UTF8.GetBytes(label) : null;
        var error = await _fs.Settings.SetAsync(SettingNames.Label, value, cancellationToken);
        return error == FsError.None
            ? await GetVolumeAsync(cancellationToken)
            : StatusMap.Of(error);
    }
}
