using System;
using System.Collections.Generic;
using System.IO;
using ScoutFs.Devices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline;

/// <summary>The image files of <c>mkfs --create</c>. They are deleted unless mkfs succeeds.</summary>
internal sealed class MkfsImages : IDisposable
{
    private readonly List<string> _created = [];

    /// <summary>Creates a sparse image file.</summary>
    /// <exception cref="VolumeException">It exists, or cannot be created.</exception>
    public void Create(string path, ulong sizeBytes)
    {
        if (Path.Exists(path))
        {
            throw new VolumeException(
                FsError.Exists, $"{path} already exists. Choose another name, or omit --create to format it.");
        }

        if (sizeBytes > long.MaxValue)
            throw new VolumeException(FsError.Invalid, $"No file can have {sizeBytes} bytes. Give a smaller size.");
        BlockDevices.CreateImage(path, (long)sizeBytes);
        _created.Add(path);
    }

    /// <summary>Keeps the files, which now contain a volume.</summary>
    public void Keep() => _created.Clear();

    /// <inheritdoc/>
    public void Dispose() => _created.ForEach(File.Delete);
}
