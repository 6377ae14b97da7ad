using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Hosting;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Changes;

/// <summary>Changes volume settings for the admin API.</summary>
internal static class SettingChanges
{
    /// <summary>Calls <see cref="SettingStore.ChangeAsync"/>.</summary>
    /// <exception cref="NodeException">It has failed.</exception>
    public static async Task ApplyAsync(
        FileSystem fs, Func<StoredSettings, IReadOnlyList<SettingChange>> decide, CancellationToken cancellationToken)
    {
        var error = await fs.Settings.ChangeAsync(decide, cancellationToken);
        if (error != FsError.None)
        {
            throw new NodeException(
                $"Cannot read or store the volume's settings: {FsErrorTable.TextOf(error)}. Check \"scoutfs status\", "
                + "and try again.");
        }
    }
}
