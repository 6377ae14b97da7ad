using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Ownership;

/// <summary>Whether the mounted disks are those to which a volume's number belongs.</summary>
internal enum DiskVerdict
{
    /// <summary>The volume has no note for this number.</summary>
    Unrecorded,

    /// <summary>They are.</summary>
    Owner,

    /// <summary>They cannot be compared with the recorded ones, or only one of them differs.</summary>
    Unknown,

    /// <summary>They are a copy.</summary>
    Copy,
}

/// <summary>Compares the mounted disks with the notes that name the owner's. A copy has the notes, but other disks.
/// </summary>
/// <param name="volume">The volume.</param>
/// <param name="disks">Its mounted disks.</param>
/// <param name="life">The <see cref="Format.EpochMarker.Life"/> of the number.</param>
internal sealed class DiskOwnership(IArchiveVolume volume, DiskIdentity disks, ulong life)
{
    private const string NoteWord = "disks";

    /// <summary>Reads the notes.</summary>
    public async Task<DiskVerdict> JudgeAsync(CancellationToken cancellationToken)
    {
        var notes = await ListAsync(cancellationToken);
        var owners = notes.Where(note => note.Life == life).Select(note => note.Disks).ToList();

        // Nodes that disagree about the identity of a shared disk must not take new numbers in turns.
        bool isFamiliar = notes.Exists(note => note.Life < life && note.Disks == disks);
        return !disks.IsKnown ? DiskVerdict.Unknown
            : owners.Count == 0 ? DiskVerdict.Unrecorded
            : owners.Contains(disks) ? DiskVerdict.Owner
            : !isFamiliar && owners.Exists(disks.IsOtherThan) ? DiskVerdict.Copy
            : DiskVerdict.Unknown;
    }

    /// <summary>Makes the mounted disks an owner. After a move, the old ones cease to be.</summary>
    public async Task RecordAsync(CancellationToken cancellationToken)
    {
        if (!disks.IsKnown)
            throw new NodeException($"The daemon of {volume.MountPoint} cannot identify its disks. Upgrade it.");
        var old = await JudgeAsync(cancellationToken) == DiskVerdict.Copy ? await ListAsync(cancellationToken) : [];
        await volume.ChangeNotesAsync(
            NoteOf(disks), old.Where(note => note.Life == life).Select(note => NoteOf(note.Disks)), cancellationToken);
    }

    private string NoteOf(DiskIdentity owner) => $"{NoteWord}.{life}.{owner}";

    private async Task<List<(ulong Life, DiskIdentity Disks)>> ListAsync(CancellationToken cancellationToken) =>
    [
        .. from note in await volume.ListNotesAsync(cancellationToken)
           let words = note.Split('.')
           where words is [NoteWord, _, _, _] && ulong.TryParse(words[1], out _)
           select (ulong.Parse(words[1], provider: null), new DiskIdentity(words[2], words[3])),
    ];
}
