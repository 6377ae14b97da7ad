using System;
using System.IO;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>Creates image files, which are used in place of disks.</summary>
internal static class ImageFile
{
    /// <summary>Creates a sparse file that uses no space until it is written.</summary>
    /// <returns>Null, or the error. No file is left behind on failure.</returns>
    public static DeviceOpenResult? Create(string path, long sizeBytes)
    {
        if (sizeBytes <= 0 || sizeBytes % 4096 != 0)
        {
            return DeviceOpenResult.Failed(
                FsError.Invalid,
                $"An image file of {sizeBytes} bytes cannot be created at {path}: give a multiple of 4096.");
        }

        // Opening the name would find a disk and not the new file, or the file would hide a disk that appears later.
        if (BlockDevices.IsDeviceName(path))
        {
            return DeviceOpenResult.Failed(
                FsError.Invalid, $"{path} is the name of a device. Choose another path for an image file.");
        }

        if (File.Exists(path) || Directory.Exists(path))
        {
            return DeviceOpenResult.Failed(
                FsError.Exists, $"{path} exists already. Choose another name, or open it without creating it.");
        }

        bool isCreated = false;
        try
        {
            // Read access to an image is read access to every file of the volume.
            using var file = PrivateFile.Open(path, share: FileShare.None, bufferSize: 0);
            isCreated = true;
            if (OperatingSystem.IsWindows())
                WindowsNative.SetSparse(file.SafeFileHandle);
            file.SetLength(sizeBytes);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // Do not leave an incomplete image, for example if setting the length failed.
            if (isCreated)
                File.Delete(path);
            var error = e switch
            {
                UnauthorizedAccessException => FsError.AccessDenied,
                DirectoryNotFoundException => FsError.DeviceNotFound,
                _ => FsError.Io,
            };
            string why = e is ArgumentException
                ? "the file system there does not allow files of that size"
                : e.Message.TrimEnd('.');
            return DeviceOpenResult.Failed(
                error, $"The image file {path} of {sizeBytes} bytes cannot be created: {why}.");
        }
    }
}
