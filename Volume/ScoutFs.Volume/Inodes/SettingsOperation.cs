using System.Collections.Generic;
using System.Linq;
using System.Text;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>A change of a volume setting and of its backup.</summary>
/// <param name="Name">One of <see cref="SettingNames.All"/>.</param>
/// <param name="Value">The value; null removes the setting if it exists.</param>
public readonly record struct SettingChange(string Name, byte[]? Value)
{
    /// <summary>Changes only the backup.</summary>
    public bool IsBackupOnly { get; init; }
}

/// <summary>Reads the volume's settings, and changes them if they are as expected. No other operation changes them.
/// </summary>
/// <param name="expected">The settings from which the changes were computed; null only reads.</param>
/// <param name="changes">The changes, at most one for each setting.</param>
public struct SettingsOperation(StoredSettings? expected, IReadOnlyList<SettingChange> changes) : IOperation
{
    /// <summary>None; Stale if the settings are not as expected; FileTooLarge for a long value; Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>The settings before the changes; null if they cannot be read.</summary>
    public StoredSettings? Found { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        var mode = expected is null ? LockMode.Read : LockMode.Write;
        if (!InodeAccess.Load(context, FormatConstants.RootIno, mode, out var root, out var error))
            return false;
        Error = error;
        if (Error != FsError.None)
            return true;

        // Reading a value also loads all its parts, as replacing it requires.
        var present = new Dictionary<string, XattrRef?>();
        var values = new Dictionary<string, StoredSetting>();
        foreach (string name in StoredSettings.NamesOf(context.Volume.Fsid))
        {
            if (!Xattrs.Find(context, root, Encoding.ASCII.GetBytes(name), out bool isFound, out var xattr))
                return false;
            present[name] = isFound ? xattr : null;
            if (!isFound)
                continue;
            values[name] = new StoredSetting(xattr.Id, new byte[xattr.ValueBytes]);
            if (!Xattrs.ReadValue(context, root, xattr, values[name].Value, out error))
                return false;
            Error = Error.Or(error);
        }

        Found = Error == FsError.None ? new StoredSettings(context.Volume.Fsid, values) : null;
        if (Found is null || expected is null)
            return true;
        Error = changes.Any(IsTooLong) ? FsError.FileTooLarge : Found.IsSameAs(expected) ? FsError.None : FsError.Stale;
        if (Error != FsError.None)
            return true;
        if (!InodeAccess.Prepare(context, root, changesData: false)
            || !context.Hold(isAllocating: changes.Any(static change => change.Value is not null)))
        {
            return false;
        }

        foreach (var change in changes)
        {
            var (name, value) = change;
            ulong id = change.IsBackupOnly
                ? Found.BackupFor(name, value ?? []).Id
                : Put(context, ref root, present[name], name, value);
            if (!SettingNames.Security.Contains(name))
                continue;
            string backup = SettingNames.BackupOf(name, Found.Fsid);
            byte[]? saved = value is null ? null : new StoredSetting(id, value).ToBackup();
            _ = Put(context, ref root, present[backup], backup, saved);
        }

        InodeAccess.Store(context, ref root, changesData: false);
        return true;
    }

    private static bool IsTooLong(SettingChange change) => change.Value?.Length
        > FormatConstants.MaxXattrValueBytes - (SettingNames.Security.Contains(change.Name) ? sizeof(ulong) : 0);

    private static ulong Put(
        OperationContext context, scoped ref InodeHandle root, XattrRef? present, string name, byte[]? value)
    {
        if (value is not null)
            return Xattrs.Store(context, ref root, present, Encoding.ASCII.GetBytes(name), value);
        if (present is { } removed)
            Xattrs.RemoveParts(context, root, removed, 0, removed.Parts);
        return StoredSetting.NoId;
    }
}
