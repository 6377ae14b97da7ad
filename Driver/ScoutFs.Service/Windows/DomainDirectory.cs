using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.DirectoryServices.Protocols;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Service.Windows;

/// <summary>Reads the UIDs and GIDs of users and groups (RFC 2307), and the POSIX offsets of trusted domains, from the
/// domain's LDAP directory.</summary>
internal static class DomainDirectory
{
    private const int EntriesAtATime = 1000;

    private const string Identifier = "objectSid";
    private const string UserNumber = "uidNumber";
    private const string GroupNumber = "gidNumber";
    private const string Kind = "objectClass";
    private const string DomainIdentifier = "securityIdentifier";
    private const string DomainOffset = "trustPosixOffset";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Reads all IDs from a domain controller, as the current account.</summary>
    /// <param name="server">Its name; null: any of this host's domain.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="WinFspException">They cannot be read.</exception>
    public static async Task<DirectoryIds> ReadAsync(string? server, CancellationToken cancellationToken)
    {
        try
        {
            // The LDAP calls block their thread.
            return await Task.Run(
                () =>
                {
                    using var connection = new LdapConnection(new LdapDirectoryIdentifier(server))
                    {
                        AuthType = AuthType.Negotiate,
                        Timeout = WaitTimeout,
                    };
                    connection.SessionOptions.ProtocolVersion = 3;
                    connection.SessionOptions.ReferralChasing = ReferralChasingOptions.None;
                    if (OperatingSystem.IsWindows())
                    {
                        connection.SessionOptions.Signing = true;
                        connection.SessionOptions.Sealing = true;
                    }

                    return Read(connection, cancellationToken);
                },
                cancellationToken).WaitAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is DirectoryException or TypeInitializationException
            or DllNotFoundException)
        {
            throw new WinFspException(
                $"Cannot read UIDs and GIDs from the directory of the domain ({exception.Message}). Make a domain "
                + "controller reachable, or select another source with \"scoutfs id-map --ids\" or, if the volume is "
                + "unmounted, \"scoutfs volume windows --ids\".");
        }
    }

    /// <summary>Reads all IDs through a connection.</summary>
    internal static DirectoryIds Read(LdapConnection connection, CancellationToken cancellationToken)
    {
        // Only domain controllers publish defaultNamingContext.
        const string domain = "defaultNamingContext";
        const string first = "namingContexts";
        var start = ((SearchResponse)connection.SendRequest(
            new SearchRequest("", "(objectClass=*)", SearchScope.Base, domain, first))).Entries[0];
        string context = TextOf(start, domain) is { Length: > 0 } name ? name : TextOf(start, first);
        var entries = new List<IdMapEntry>();
        foreach (var entry in Search(
            connection, context, $"(&({Identifier}=*)(|({UserNumber}=*)({GroupNumber}=*)))",
            [Identifier, UserNumber, GroupNumber, Kind], cancellationToken))
        {
            // On a user, gidNumber is the primary group, not the user's own ID.
            bool isGroup = Contains(entry, Kind, "group") || Contains(entry, Kind, "posixGroup");
            if (TryGetSid(entry, Identifier, out string? sid)
                && TryGetNumber(entry, isGroup ? GroupNumber : UserNumber, out uint id))
            {
                entries.Add(new IdMapEntry(sid, id, isGroup));
            }
        }

        var domains = new List<TrustedDomain>();
        foreach (var entry in Search(
            connection, context, $"(&(objectClass=trustedDomain)({DomainIdentifier}=*))",
            [DomainIdentifier, DomainOffset], cancellationToken))
        {
            if (TryGetSid(entry, DomainIdentifier, out string? sid))
            {
                _ = TryGetNumber(entry, DomainOffset, out uint offset);
                domains.Add(new TrustedDomain(sid, offset));
            }
        }

        // Domain controllers differ in their order. If accounts share an ID, the lowest RID gets it on every node.
        var ordered = entries.OrderBy(static one => one.Sid.Length).ThenBy(one => one.Sid, StringComparer.Ordinal);
        return new DirectoryIds(ordered, domains);
    }

    private static IEnumerable<SearchResultEntry> Search(
        LdapConnection connection,
        string context,
        string filter,
        string[] attributes,
        CancellationToken cancellationToken)
    {
        var page = new PageResultRequestControl(EntriesAtATime);
        var request = new SearchRequest(context, filter, SearchScope.Subtree, attributes);
        _ = request.Controls.Add(page);
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            var response = (SearchResponse)connection.SendRequest(request);
            foreach (SearchResultEntry entry in response.Entries)
                yield return entry;
            page.Cookie = [];
            foreach (var control in response.Controls)
            {
                if (control is PageResultResponseControl next)
                    page.Cookie = next.Cookie;
            }
        }
        while (page.Cookie.Length > 0);
    }

    private static string TextOf(SearchResultEntry entry, string attribute) =>
        entry.Attributes[attribute] is { Count: > 0 } values
            ? (string)values.GetValues(typeof(string))[0]
            : "";

    private static bool Contains(SearchResultEntry entry, string attribute, string value) =>
        entry.Attributes[attribute] is { } values && Array.Exists(
            values.GetValues(typeof(string)),
            one => string.Equals((string)one, value, StringComparison.OrdinalIgnoreCase));

    private static bool TryGetNumber(SearchResultEntry entry, string attribute, out uint number)
    {
        // The directory stores the IDs as signed integers.
        bool isOne = int.TryParse(
            TextOf(entry, attribute), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int signed);
        number = unchecked((uint)signed);
        return isOne;
    }

    private static bool TryGetSid(SearchResultEntry entry, string attribute, [NotNullWhen(true)] out string? sid)
    {
        sid = entry.Attributes[attribute] is { Count: > 0 } values
            && values.GetValues(typeof(byte[]))[0] is byte[] bytes
            ? DirectoryIds.ReadSid(bytes)
            : null;
        return sid is not null;
    }
}
