using System;
using System.Globalization;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Service.Windows;

namespace ScoutFs.Service.Tests;

[Platform("Linux", Reason = "Starts slapd.")]
public sealed class DomainDirectoryTests
{
    [Test]
    public async Task Read_MoreThanAPageOfUsers_KnowsAllOfThem()
    {
        // One page has a thousand.
        const int users = 1500;
        if (DirectoryServer.FindFault() is { } fault)
            Assert.Ignore(fault);
        var entries = new StringBuilder();
        for (int number = 1; number <= users; number++)
            Add(entries, "user", number, $"uidNumber: {10_000 + number}\ngidNumber: 50");
        Add(entries, "group", users + 1, "groupType: 0\ngidNumber: 50");
        Add(entries, "user", users + 2, "description: has no number");
        _ = entries.Append(
            CultureInfo.InvariantCulture,
            $"dn: cn=other,dc=example\nobjectClass: trustedDomain\ncn: other\nsecurityIdentifier:: {SidOf(7, 8, 9)}\n"
            + $"trustPosixOffset: {int.MinValue}\n\n");
        await using var server = await DirectoryServer.StartAsync(entries.ToString());
        using var connection = server.Connect();
        var ids = DomainDirectory.Read(connection, CancellationToken.None);
        Assert.That(ids.Count, Is.EqualTo(users + 1));
    }

    private static void Add(StringBuilder entries, string kind, int number, string more) => entries.Append(
        CultureInfo.InvariantCulture,
        $"dn: cn={kind}{number},dc=example\nobjectClass: {kind}\nobjectClass: numbered\ncn: {kind}{number}\n"
        + $"{(kind == "user" ? "sn: x\n" : "")}objectSid:: {SidOf(1, 2, 3, (uint)number)}\n{more}\n\n");

    private static string SidOf(params uint[] numbers)
    {
        byte[] bytes = [1, (byte)(numbers.Length + 1), 0, 0, 0, 0, 0, 5, 21, 0, 0, 0, .. new byte[numbers.Length * 4]];
        Buffer.BlockCopy(numbers, 0, bytes, 12, numbers.Length * sizeof(uint));
        return Convert.ToBase64String(bytes);
    }
}
