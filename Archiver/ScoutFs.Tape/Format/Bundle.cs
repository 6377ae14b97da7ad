using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace ScoutFs.Tape.Format;

/// <summary>The header and index of one tape file. The file may end before its last members.</summary>
public sealed record Bundle(BundleHeader Header, IReadOnlyList<BundleMember> Members)
{
    /// <summary>The name of the first tar member.</summary>
    public const string HeaderName = "scoutfs-tape/header.json";

    /// <summary>The name of the second.</summary>
    public const string IndexName = "scoutfs-tape/index";

    /// <summary>The text of the index.</summary>
    public string Index => string.Concat(Members.Select(member => member.Entry.ToLine()));

    /// <summary>Lays out a new bundle.</summary>
    public static Bundle Of(BundleHeader header, IReadOnlyList<BundleEntry> entries) => Of(
        header,
        entries,
        PaxHeader.SpaceOf(header.ToJson().Length)
        + PaxHeader.SpaceOf(entries.Sum(entry => Encoding.UTF8.GetByteCount(entry.ToLine()))));

    /// <summary>Lays out objects from an offset on.</summary>
    internal static Bundle Of(BundleHeader header, IEnumerable<BundleEntry> entries, long offset)
    {
        var members = new List<BundleMember>();
        foreach (var entry in entries)
        {
            members.Add(new BundleMember(entry, header.File, offset + PaxHeader.Bytes));
            offset += PaxHeader.SpaceOf(entry.Bytes);
        }

        return new Bundle(header, members);
    }

    /// <summary>The tar members before the objects.</summary>
    internal (string Name, byte[] Text)[] ListTexts() =>
        [(HeaderName, Header.ToJson()), (IndexName, Encoding.UTF8.GetBytes(Index))];

    /// <summary>The records before one of its tar members.</summary>
    internal byte[] TarHeaderOf(string name, long bytes) => PaxHeader.Of(name, bytes, Header.Sequence / 1000);
}
