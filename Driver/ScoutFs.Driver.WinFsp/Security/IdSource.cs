using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>Consecutive RIDs of a domain that have consecutive IDs.</summary>
internal sealed record IdRange(byte[] Domain, uint FirstRid, uint FirstId, uint LastId)
{
    /// <summary>Returns the ID of a SID; null if it is outside the range.</summary>
    public uint? IdOf(ReadOnlySpan<byte> sid) => Sid.IsInDomain(sid, Domain) && Sid.LastNumberOf(sid) is var rid
        && rid >= FirstRid && rid - FirstRid <= LastId - FirstId
            ? rid - FirstRid + FirstId
            : null;

    /// <summary>Returns the SID of an ID; null if it is outside the range.</summary>
    public byte[]? SidOf(uint id) =>
        id >= FirstId && id <= LastId ? Sid.WithNumber(Domain, id - FirstId + FirstRid) : null;
}

/// <summary>The source of the IDs of domain accounts that the volume's table does not list. Immutable.</summary>
public sealed class IdSource
{
    // Linux gives lower IDs to its system accounts.
    private const uint MinId = 1000;
    private const uint CygwinOffset = 0x100000;

    private readonly string _kind;

    // A null SID stands for the host's domain.
    private readonly List<(string? Sid, uint FirstId, uint LastId)> _domains = [];

    private IdSource(string text) => (Text, _kind) = (text, text.Split(':')[0]);

    /// <summary>The default: Cygwin's scheme.</summary>
    public static IdSource Computed { get; } = new("computed");

    /// <summary>The form that commands take and the volume stores.</summary>
    public string Text { get; }

    /// <summary>Whether IDs come from the domain's directory service.</summary>
    public bool UsesDirectory => _kind == "directory";

    /// <summary>Parses "computed", "directory", "sssd[:DOMAIN,...]" or "rid:[DOMAIN=]LOW-HIGH,...".</summary>
    /// <param name="text">The text.</param>
    /// <param name="source">The source, if the text is valid.</param>
    /// <param name="fault">Otherwise an error message.</param>
    public static bool TryParse(string text, out IdSource source, out string fault)
    {
        source = new IdSource(text);
        fault = text.Split(':') switch
        {
            ["computed" or "directory" or "sssd"] => "",
            ["sssd" or "rid", var list] =>
                list.Split(',').Select(source.Add).FirstOrDefault(static fault => fault.Length > 0, ""),
            _ => $"\"{text}\" is not an ID source. Specify computed, directory, sssd or rid:LOW-HIGH.",
        };
        return fault.Length == 0;
    }

    /// <summary>Whether a host of this domain gives its accounts IDs that hosts of other domains give to theirs.
    /// </summary>
    internal bool SharesRange(string domain) => _kind is "computed" or "directory"
        || (_domains.Exists(static one => one.Sid is null) && !_domains.Exists(one => one.Sid == domain));

    /// <summary>Returns the ranges for a host of this domain, or of none.</summary>
    internal IdRange[] RangesOf(string? hostDomain)
    {
        if (_kind == "sssd")
            return SssdRanges.Of([.. _domains.Select(one => one.Sid).Append(hostDomain).OfType<string>().Distinct()]);
        var domains = _kind == "rid" ? _domains : [(null, CygwinOffset, uint.MaxValue - 1)];
        return
        [
            .. from one in domains
               let sid = one.Sid ?? (domains.Exists(other => other.Sid == hostDomain) ? null : hostDomain)
               where sid is not null
               select new IdRange(Sid.Parse(sid), 0, one.FirstId, one.LastId),
        ];
    }

    private static bool TryParseId(string text, out uint id) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id)
        && id is >= MinId and < uint.MaxValue;

    // Adds one item of the list, or returns an error message.
    private string Add(string item)
    {
        string? domain = item;
        uint first = 0, last = 0;
        if (_kind == "rid")
        {
            string[] parts = item.Split('=', 2);
            domain = parts.Length == 2 ? parts[0] : null;
            if (parts[^1].Split('-') is not [var low, var high] || !TryParseId(low, out first)
                || !TryParseId(high, out last) || first > last)
            {
                return $"\"{parts[^1]}\" is not a range of IDs from {MinId} up. Specify it as in smb.conf, such as "
                    + "10000-999999.";
            }

            if (_domains.Exists(other => other.FirstId <= last && first <= other.LastId))
                return $"The range {parts[^1]} overlaps another. Give each domain its own IDs.";
        }

        if (domain is not null)
        {
            if (!Sid.TryParse(domain, out byte[] sid) || !Sid.IsAccount(Sid.WithNumber(sid, 0)))
                return $"\"{domain}\" is not the SID of a domain. Specify an account's SID without its last number.";
            domain = Sid.ToText(sid);
        }

        if (_domains.Exists(other => other.Sid == domain))
            return $"\"{item}\" repeats a domain. List each domain once.";
        _domains.Add((domain, first, last));
        return "";
    }
}
