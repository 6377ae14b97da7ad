using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>The only way to change the <see cref="SettingNames"/> of a mounted volume. Thread-safe.</summary>
/// <remarks>The xattr calls of <see cref="FileSystem"/> read a setting by its name, but neither list nor change it.
/// </remarks>
public sealed class SettingStore
{
    private readonly FileSystem _fs;
    private readonly OperationRunner _runner;

    /// <summary>Creates the store of a mount.</summary>
    internal SettingStore(FileSystem fs, OperationRunner runner) => (_fs, _runner) = (fs, runner);

    /// <summary>Changes settings by compare-and-set under the root directory's cluster lock, and commits.</summary>
    /// <param name="decide">Computes the changes, which are applied atomically; none only reads. It is called without
    /// locks, and again if any node has changed a setting meanwhile. If it throws, nothing is changed.</param>
    /// <param name="cancellationToken">Cancels a wait. The changes may then have been made.</param>
    /// <returns>None; FileTooLarge for a long value, NoSpace, Corrupt, Io, Isolated, Cancelled.</returns>
    public async ValueTask<FsError> ChangeAsync(
        Func<StoredSettings, IReadOnlyList<SettingChange>> decide, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(new SettingsOperation(expected: null, []), cancellationToken);
        if (error != FsError.None)
            return error;
        do
        {
            var changes = decide(done.Found!);
            if (changes.Count == 0)
                return FsError.None;
            Invariant.Require(
                changes.Select(static change => change.Name).Intersect(SettingNames.All).Count() == changes.Count);
            (error, done) = await _runner.RunAsync(new SettingsOperation(done.Found, changes), cancellationToken);
        }
        while (error == FsError.Stale && done.Error == FsError.Stale);
        return error == FsError.None ? await _fs.SyncAsync(cancellationToken) : error;
    }

    /// <summary>Replaces one setting, or removes it if the value is null, and commits.</summary>
    /// <returns>The errors of <see cref="ChangeAsync"/>.</returns>
    public ValueTask<FsError> SetAsync(string name, byte[]? value, CancellationToken cancellationToken) =>
        ChangeAsync(_ => [new SettingChange(name, value)], cancellationToken);
}
