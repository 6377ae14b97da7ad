using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// Makes, links, moves and removes names at random. Several of them, in threads and processes, share a few names, so
/// that they get into each other's way all the time.
/// </summary>
internal static class NamespaceMachine
{
    /// <summary>What calls may say when others change the names; anything else is a defect.</summary>
    private static readonly HashSet<Errno> Expected =
    [
        OK, ENOENT, EEXIST, ENOTDIR, EISDIR, ENOTEMPTY, EINVAL, ELOOP, EPERM, ENXIO, ENODATA,
    ];

    private static readonly string[] Names = ["a", "b", "c", "d", "e", "f"];

    /// <summary>Does a number of operations in a folder.</summary>
    public static void Run(Folder folder, Random random, int operations)
    {
        for (int i = 0; i < operations; i++)
        {
            string name = Path(random);
            (string call, Result result) = Do(folder, random, name, Path(random));
            if (!Expected.Contains(result.Error))
                Assert.Fail($"{call} of {name}: {result.Error} (operation {i})");
        }
    }

    /// <summary>Checks a tree that nobody changes any more: entries, attributes and counts of links agree.</summary>
    public static void Check(Folder root)
    {
        var links = new Dictionary<ulong, (uint Said, uint Found)>();
        Walk(root, "", root.Stat("..").Ino);
        Assert.That(
            links.Where(one => one.Value.Said != one.Value.Found), Is.Empty, "inodes with links that nobody finds");

        void Walk(Folder folder, string path, ulong parent)
        {
            using var listing = new Listing(folder);
            var names = new HashSet<string>();
            uint folders = 0;
            foreach (DirectoryEntry entry in listing.Rest())
            {
                string full = $"{path}/{entry.Name}";
                Assert.That(names.Add(entry.Name), Is.True, $"{full} is listed twice");
                FileStatus status = folder.Stat(entry.Name);
                Assert.That((status.Ino, status.Type), Is.EqualTo((entry.Ino, entry.Type)), full);
                if (entry.Name == "..")
                    Assert.That(entry.Ino, Is.EqualTo(parent), full);
                if (entry.Name is "." or "..")
                    continue;
                if (status.Type != FileType.Directory)
                {
                    links[status.Ino] = (status.Links, links.GetValueOrDefault(status.Ino).Found + 1);
                    continue;
                }

                folders++;
                using Folder child = folder.Enter(entry.Name);
                Walk(child, full, folder.Stat().Ino);
            }

            Assert.That(folder.Stat().Links, Is.EqualTo(2 + folders), $"links of folder {path}/");
        }
    }

    private static string Path(Random random)
    {
        string path = Names[random.Next(Names.Length)];
        while (random.Next(2) == 0)
            path += "/" + Names[random.Next(Names.Length)];
        return path;
    }

    private static (string Call, Result Result) Do(Folder folder, Random random, string name, string other)
        => random.Next(20) switch
        {
            0 or 1 => ("create", folder.TryOpen(name, O_CREAT | O_EXCL | O_WRONLY)),
            2 or 3 or 4 => ("mkdir", folder.Mkdir(name)),
            5 => ("symlink", folder.Symlink(other, name)),
            6 or 7 => ("link", folder.Link(name, other)),
            8 => ("mkfifo", folder.Mknod(name, FileType.Fifo)),
            9 or 10 => ("unlink", folder.Unlink(name)),
            11 => ("rmdir", folder.Rmdir(name)),
            12 or 13 or 14 => ("rename", folder.Rename(name, other)),
            15 => ("rename to a new name", folder.Rename(name, other, flags: 1)),
            16 => ("truncate", folder.Truncate(name, random.Next(10_000))),
            17 => ("list", folder.TryOpen(name, O_DIRECTORY)),
            18 => ("setxattr", folder.SetXattr(name, "user.a", other)),
            _ => ("open", folder.TryOpen(name, O_RDWR | O_NONBLOCK)),
        };
}
