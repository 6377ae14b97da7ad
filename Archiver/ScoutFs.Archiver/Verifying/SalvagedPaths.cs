using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Verifying;

/// <summary>Turns the paths of container members into directory entries. Not thread-safe.</summary>
/// <param name="paths">All paths that will be asked for.</param>
internal sealed class SalvagedPaths(IEnumerable<string> paths)
{
    // The permissions of a lost directory are unknown, so only the owner of its first file gets access.
    private const uint PrivateDirectory = 0x41c0;

    // Far above the inode numbers of any volume.
    private const ulong FirstMadeUpIno = 1UL << 60;

    private readonly HashSet<string> _wanted = [.. paths.SelectMany(path => path.Split('/').SkipLast(1))];

    // By the escaped name, which is all that an index has.
    private readonly Dictionary<(ulong Directory, string Name), (ulong Ino, bool IsCurrent)> _directories = [];
    private readonly List<InodeRecord> _created = [];

    /// <summary>The directories that <see cref="LinkOf"/> has made up.</summary>
    public IReadOnlyList<InodeRecord> Created => _created;

    /// <summary>Notes the names that an inode has had, if it is a directory.</summary>
    public void See(IReadOnlyList<InodeRecord> records)
    {
        foreach (var record in records.Where(one => one.ToState().IsDirectory))
        {
            foreach (var link in record.Links)
            {
                var entry = (link.Directory, Name: NameText.Escape(RecordText.Decode(link.Name)));
                if (_wanted.Contains(entry.Name) && !_directories.GetValueOrDefault(entry).IsCurrent)
                    _directories[entry] = (record.Ino, ReferenceEquals(record, records[^1]));
            }
        }
    }

    /// <summary>The directory entry for the path of a file. Escaped characters stay escaped.</summary>
    public LinkRecord LinkOf(string path, InodeRecord file)
    {
        string[] names = path.Split('/');
        ulong directory = InodeState.RootIno;
        foreach (string name in names.SkipLast(1))
        {
            if (!_directories.TryGetValue((directory, name), out var child))
            {
                // The same number each time, so that a repeated repair adds no second directory.
                byte[] hash = SHA256.HashData(
                    Encoding.UTF8.GetBytes($"{directory}/{name}"));
                child = (FirstMadeUpIno + (BinaryPrimitives.ReadUInt64LittleEndian(hash) % FirstMadeUpIno), true);
                _directories[(directory, name)] = child;
                _created.Add(file with
                {
                    Ino = child.Ino,
                    Mode = PrivateDirectory,
                    Size = 0,
                    Copy = null,
                    Links = [new LinkRecord { Directory = directory, Name = name }],
                });
            }

            directory = child.Ino;
        }

        return new LinkRecord { Directory = directory, Name = names[^1] };
    }
}
