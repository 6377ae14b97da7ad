using System;
using System.Collections.Generic;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Read;

/// <content>Extended attributes (format §10.5).</content>
public sealed partial class VolumeReader
{
    /// <summary>
    /// Maximum number of xattrs listed per inode. Limits a list to about 100 MiB on a malicious volume. Linux itself
    /// cannot list more than 64 KiB of names.
    /// </summary>
    private const int MaxXattrs = 1_000_000;

    /// <summary>Lists all attributes of an inode, hidden ones included, in storage order (name hash, id).</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Checked between blocks.</param>
    /// <param name="showsSettings">Includes the volume's settings, for a diagnosis.</param>
    /// <exception cref="VolumeException">The xattrs are corrupt or unreadable, or exceed one million.</exception>
    public async ValueTask<List<XattrEntry>> ListXattrsAsync(
        ulong ino, CancellationToken cancellationToken, bool showsSettings = false)
    {
        var entries = await ListHashRangeAsync(ino, 0, uint.MaxValue, cancellationToken);
        if (ino == FormatConstants.RootIno && !showsSettings)
            _ = entries.RemoveAll(static entry => SettingNames.Includes(entry.Name));
        return entries;
    }

    /// <summary>Reads <see cref="SettingNames.Security"/> and their backups.</summary>
    /// <exception cref="VolumeException">An xattr is corrupt or unreadable.</exception>
    public async ValueTask<StoredSettings> ReadSecuritySettingsAsync(ulong fsid, CancellationToken cancellationToken)
    {
        const ulong root = FormatConstants.RootIno;
        var found = new Dictionary<string, StoredSetting>();
        foreach (string setting in SettingNames.Security)
        {
            foreach (string name in new[] { setting, SettingNames.BackupOf(setting, fsid) })
            {
                uint hash = XattrName.Hash(Encoding.ASCII.GetBytes(name));
                foreach (var entry in await ListHashRangeAsync(root, hash, hash, cancellationToken))
                {
                    if (Ascii.Equals(entry.Name, name)
                        && await ReadXattrAsync(root, entry, cancellationToken) is { } value)
                        found[name] = new StoredSetting(entry.Id, value);
                }
            }
        }

        return new StoredSettings(fsid, found);
    }

    /// <summary>Finds an attribute by its full name.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Name with prefix.</param>
    /// <param name="cancellationToken">Checked between blocks.</param>
    /// <returns>Its value, or null if there is none of that name.</returns>
    /// <exception cref="VolumeException">The xattr is corrupt or unreadable.</exception>
    public async ValueTask<byte[]?> FindXattrAsync(
        ulong ino, ReadOnlyMemory<byte> name, CancellationToken cancellationToken)
    {
        if (name.Length is 0 or > FormatConstants.MaxNameBytes)
            return null;
        uint hash = XattrName.Hash(name.Span);
        return await ReadXattrAsync(
            ino, Keys.Xattr(ino, hash, 0, 0), Keys.Xattr(ino, hash, ulong.MaxValue, 255), name, cancellationToken);
    }

    /// <summary>Reads the value of a listed attribute.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="entry">The attribute.</param>
    /// <param name="cancellationToken">Checked between blocks.</param>
    /// <returns>Its value, or null if it has since been removed (see <see cref="Generation"/>).</returns>
    /// <exception cref="VolumeException">The xattr is corrupt or unreadable.</exception>
    public ValueTask<byte[]?> ReadXattrAsync(ulong ino, XattrEntry entry, CancellationToken cancellationToken) =>
        ReadXattrAsync(
            ino,
            Keys.Xattr(ino, entry.NameHash, entry.Id, 0),
            Keys.Xattr(ino, entry.NameHash, entry.Id, byte.MaxValue),
            entry.Name,
            cancellationToken);

    private async ValueTask<List<XattrEntry>> ListHashRangeAsync(
        ulong ino, uint firstHash, uint lastHash, CancellationToken cancellationToken)
    {
        var entries = new List<XattrEntry>();
        for (int attempt = 0; ; attempt++)
        {
            entries.Clear();
            var parts = default(XattrParts);
            var status = await _cursor.SeekAsync(
                Keys.Xattr(ino, firstHash, 0, 0),
                Keys.Xattr(ino, lastHash, ulong.MaxValue, byte.MaxValue),
                cancellationToken);
            while (status == BtreeStatus.Found)
            {
                bool isFirst = parts.IsComplete;
                if (!parts.Take(_cursor.Key, _cursor.Value))
                    throw XattrFailure(ino, parts, _cursor.LeafBlkno, (ulong)_cursor.Value.Length);
                if (isFirst)
                {
                    if (entries.Count == MaxXattrs)
                    {
                        throw new VolumeException(
                            FsError.Unsupported,
                            $"Inode {ino} has more than {MaxXattrs} extended attributes; they are not listed.");
                    }

                    entries.Add(ReadXattrEntry(parts));
                }

                status = await _cursor.MoveNextAsync(cancellationToken);
            }

            if (status == BtreeStatus.End)
            {
                if (!parts.IsComplete)
                    throw XattrFailure(ino, parts, 0, 0);
                return entries;
            }

            await RecoverAsync(attempt, "list the extended attributes of", "inode", ino, cancellationToken);
        }
    }

    // Assembles the attribute of that name in a range of keys, which may hold others with the same hash.
    private async ValueTask<byte[]?> ReadXattrAsync(
        ulong ino, ItemKey start, ItemKey end, ReadOnlyMemory<byte> name, CancellationToken cancellationToken)
    {
        for (int attempt = 0; ; attempt++)
        {
            var parts = default(XattrParts);
            byte[]? value = null;
            int filled = 0;
            var status = await _cursor.SeekAsync(start, end, cancellationToken);
            while (status == BtreeStatus.Found)
            {
                bool isFirst = parts.IsComplete;
                if (isFirst && value is not null)
                    return value;
                if (!parts.Take(_cursor.Key, _cursor.Value))
                    throw XattrFailure(ino, parts, _cursor.LeafBlkno, (ulong)_cursor.Value.Length);
                var bytes = _cursor.Value;
                if (isFirst)
                {
                    bytes = bytes[Disk.SizeOf<XattrHeader>()..];
                    if (bytes[..parts.NameBytes].SequenceEqual(name.Span))
                        value = new byte[parts.ValueBytes];
                    bytes = bytes[parts.NameBytes..];
                }

                if (value is not null)
                {
                    bytes.CopyTo(value.AsSpan(filled));
                    filled += bytes.Length;
                }

                status = await _cursor.MoveNextAsync(cancellationToken);
            }

            if (status == BtreeStatus.End)
            {
                if (!parts.IsComplete)
                    throw XattrFailure(ino, parts, 0, 0);
                return value;
            }

            await RecoverAsync(attempt, "read an extended attribute of", "inode", ino, cancellationToken);
        }
    }

    private XattrEntry ReadXattrEntry(in XattrParts parts)
    {
        byte[] name = _cursor.Value.Slice(Disk.SizeOf<XattrHeader>(), parts.NameBytes).ToArray();
        return new XattrEntry(
            name, (uint)_cursor.Key.Second.Value, _cursor.Key.Third, parts.ValueBytes, XattrName.TagsOf(name));
    }

    private VolumeException XattrFailure(ulong ino, in XattrParts parts, ulong blkno, ulong actualBytes) => Damage(
        new Corruption(CorruptionSite.XattrShape, blkno, (ulong)parts.ExpectedBytes, actualBytes),
        $"read an extended attribute of inode {ino}");

    /// <summary>Validates the sequence of xattr parts, one item at a time.</summary>
    private struct XattrParts
    {
        private ulong _hash;
        private ulong _id;
        private int _nextPart;
        private int _missingBytes;

        /// <summary>Length of the current attribute's name.</summary>
        public int NameBytes { get; private set; }

        /// <summary>Length of the current attribute's value.</summary>
        public int ValueBytes { get; private set; }

        /// <summary>The required length of the next part, or the minimum length if it is a first part.</summary>
        public readonly int ExpectedBytes => IsComplete
            ? Disk.SizeOf<XattrHeader>() + 1
            : Math.Min(_missingBytes, FormatConstants.MaxValueBytes);

        /// <summary>The next part starts another attribute.</summary>
        public readonly bool IsComplete => _missingBytes == 0;

        /// <summary>Consumes the next part. Returns false if it is not the expected one.</summary>
        public bool Take(in ItemKey key, ReadOnlySpan<byte> value)
        {
            if (!IsComplete)
            {
                if (key.Second != _hash || key.Third != _id || key.Fourth != _nextPart || value.Length != ExpectedBytes)
                    return false;
                _missingBytes -= value.Length;
                _nextPart++;
                return true;
            }

            if (key.Fourth != 0 || key.Second > uint.MaxValue || value.Length < ExpectedBytes)
                return false;
            ref readonly var header = ref Disk.Ref<XattrHeader>(value);
            if (header.NameLen == 0)
                return false;
            NameBytes = header.NameLen;
            ValueBytes = header.ValLen;
            int totalBytes = Disk.SizeOf<XattrHeader>() + NameBytes + ValueBytes;
            if (value.Length != Math.Min(totalBytes, FormatConstants.MaxValueBytes))
                return false;
            _hash = key.Second;
            _id = key.Third;
            _nextPart = 1;
            _missingBytes = totalBytes - value.Length;
            return true;
        }
    }
}
