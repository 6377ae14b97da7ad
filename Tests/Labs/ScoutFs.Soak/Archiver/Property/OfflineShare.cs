using System.Collections.Generic;
using System.Linq;
using ScoutFs.Client;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Measures which share of the files with data is entirely offline, on average over all samples.</summary>
internal sealed class OfflineShare
{
    private long _countOffline;
    private long _count;

    public double Percent => _count == 0 ? 0 : 100.0 * _countOffline / _count;

    public void Sample(IEnumerable<FileState> files)
    {
        foreach (var file in files.Where(static file => file.OnlineBytes + file.OfflineBytes > 0))
        {
            _count++;
            _countOffline += file.OnlineBytes == 0 ? 1 : 0;
        }
    }
}
