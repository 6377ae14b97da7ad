using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Runtime.Security;

namespace ScoutFs.Integration.Tests;

/// <summary><c>scoutfs cert</c>: what it makes works for nodes, and is nobody else's to read.</summary>
internal sealed class CertCommandTests
{
    [Test]
    public async Task Cert_AuthorityAndNode_MakeFilesThatNodesCanUse()
    {
        using var images = await CliImages.FormattedAsync();
        string folder = images.InDirectory("certs");
        string[] lines = (await CliRun.RunAsync("cert", "authority", folder, images.Meta)).Expect(0).OutputLines;
        Assert.That(lines[0], Is.EqualTo("Created the certificate authority (CA):"));
        Assert.That(lines[1], Is.EqualTo($"  certificate:            {Path.Combine(folder, "authority.crt")}"));
        Assert.That(lines[3], Does.Match("^  fsid:                   [0-9a-f]{16}$"));

        var run = await CliRun.RunAsync("cert", "node", "--json", "--days", "30", folder, "n1", "10.0.0.1", "10.0.1.1");
        using var made = JsonDocument.Parse(run.Expect(0).Output);
        string certificate = made.RootElement.GetProperty("certificate").GetString()!;
        string key = made.RootElement.GetProperty("key").GetString()!;
        string fsid = made.RootElement.GetProperty("fsid").GetString()!;
        Assert.That(lines[3], Does.EndWith(fsid));
        ClusterCredentials.Load(
            ulong.Parse(fsid, NumberStyles.HexNumber, null),
            Path.Combine(folder, "authority.crt"),
            certificate,
            key).Dispose();
        if (!OperatingSystem.IsWindows())
        {
            const UnixFileMode Others = (UnixFileMode)0x3f;
            foreach (string path in Directory.GetFiles(folder).Append(folder))
                Assert.That(File.GetUnixFileMode(path) & Others, Is.EqualTo(UnixFileMode.None), path);
        }
    }

    [Test]
    public async Task Cert_InvalidArguments_PrintErrors()
    {
        using var images = await CliImages.FormattedAsync();
        string folder = images.InDirectory("certs");
        (await CliRun.RunAsync("cert", "node", folder, "n1", "10.0.0.1")).ExpectFailure(
            "node failed: No such file or directory (2)", "Create one first");
        _ = (await CliRun.RunAsync("cert", "authority", folder, images.Meta)).Expect(0);
        (await CliRun.RunAsync("cert", "authority", folder, images.Meta)).ExpectFailure(
            "authority failed: File exists (17)", "already has a certificate authority");
        _ = (await CliRun.RunAsync("cert", "node", folder, "n1")).Expect(0);
        (await CliRun.RunAsync("cert", "node", folder, "n1")).ExpectFailure(
            "node failed: File exists (17)", "Use --force to replace it");
        _ = (await CliRun.RunAsync("cert", "node", "--force", folder, "n1")).Expect(0);
        foreach (string name in new[] { "authority", "a/b", "..", ".x" })
        {
            (await CliRun.RunAsync("cert", "node", folder, name)).ExpectFailure(
                "node failed: Invalid argument (22)", "is not a valid node name");
        }

        (await CliRun.RunAsync("cert", "node", folder, "n2", "host")).ExpectUsageError(
            "cert node", "'host' is not an IPv4 address");
        (await CliRun.RunAsync("cert", "node", "--days", "0", folder, "n2")).ExpectUsageError(
            "cert node", "--days must be 1 to 36500");
    }
}
