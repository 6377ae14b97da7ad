using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Text;

namespace ScoutFs.Devices;

/// <summary>Finds other paths to the bytes of an image file or a loop device: the image, and other loop devices on it.
/// The kernel does not apply an exclusive open or a lock of one to the others.</summary>
internal static class LinuxLoopAliases
{
    private const int SysfsSectorBytes = 512;

    /// <summary>Lists the other paths of an open device.</summary>
    public static List<string> Of(SafeFileHandle handle)
    {
        if (!LinuxNative.TryGetStatus(handle, out var status))
            return [];
        if (status.IsFile)
        {
            string path = KernelFiles.LinkTarget($"/proc/self/fd/{handle.DangerousGetHandle()}") ?? "";
            return [.. ListLoopsOn(path, status).Select(static loop => loop.Device)];
        }

        if (TryRead($"/sys/dev/block/{status.OwnNumber}") is not { } own
            || !LinuxNative.TryGetStatus(own.Image, out var image) || !image.IsFile)
        {
            return [];
        }

        var overlapping = ListLoopsOn(own.Image, image).Where(
            loop => loop.Device != own.Device && loop.StartBytes < own.EndBytes && own.StartBytes < loop.EndBytes);
        return [own.Image, .. overlapping.Select(static loop => loop.Device)];
    }

    /// <summary>Describes the exclusive holder of another path for a message; null if there is none.</summary>
    public static string? FindHolder(SafeFileHandle handle)
    {
        foreach (string alias in Of(handle))
        {
            if (LinuxNative.TryGetStatus(alias, out var status) && IsHeld(alias, status))
                return $"it is another path to {alias}, and {LinuxHolders.Of(alias, status)}";
        }

        return null;
    }

    /// <summary>Whether a <see cref="LinuxDeviceMarks.SharedWriter"/> uses another path.</summary>
    public static bool HaveSharedWriter(SafeFileHandle handle) => Of(handle).Exists(static alias =>
    {
        using var other = LinuxNative.Open(alias, LinuxNative.OpenReadOnly | LinuxNative.OpenCloseOnExec);
        return !other.IsInvalid && LinuxDeviceMarks.Has(other, LinuxDeviceMarks.SharedWriter);
    });

    private static bool IsHeld(string path, LinuxNative.FileStatus status)
    {
        int flags = LinuxNative.OpenReadOnly | LinuxNative.OpenCloseOnExec;
        using var other = LinuxNative.Open(path, status.IsFile ? flags : flags | LinuxNative.OpenExclusive);
        if (other.IsInvalid)
            return Marshal.GetLastPInvokeError() == LinuxNative.Ebusy;
        return status.IsFile && !LinuxNative.TryLock(other, LinuxNative.LockSharedNow)
            && Marshal.GetLastPInvokeError() == LinuxNative.Ewouldblock;
    }

    // Names are compared first, because statx hangs if an unrelated image is on a server that does not respond.
    private static IEnumerable<Loop> ListLoopsOn(string path, LinuxNative.FileStatus image) =>
        KernelFiles.Folders("/sys/block").Select(TryRead).OfType<Loop>().Where(loop =>
            (image.LinkCount > 1 || Path.GetFileName(loop.Image) == Path.GetFileName(path))
            && LinuxNative.TryGetStatus(loop.Image, out var other)
            && (other.FsNumberHex, other.Ino) == (image.FsNumberHex, image.Ino));

    // Returns null unless the sysfs directory is that of a loop device that is set up.
    private static Loop? TryRead(string folder)
    {
        if (KernelFiles.FirstLine(Path.Combine(folder, "loop", "backing_file"), Encoding.Latin1) is not { } image
            || NumberIn("loop/offset") is not { } startBytes || NumberIn("size") is not { } sectors)
        {
            return null;
        }

        return new Loop(
            $"/dev/{Path.GetFileName(KernelFiles.LinkTarget(folder) ?? folder)}",
            NameText.Decode(Encoding.Latin1.GetBytes(image)),
            startBytes,
            startBytes + (sectors * SysfsSectorBytes));

        long? NumberIn(string name) => long.TryParse(
            KernelFiles.FirstLine(Path.Combine(folder, name)), CultureInfo.InvariantCulture, out long number)
            ? number
            : null;
    }

    private sealed record Loop(string Device, string Image, long StartBytes, long EndBytes);
}
