using System;
using System.Diagnostics;
using System.DirectoryServices.Protocols;
using System.Globalization;
using System.IO;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Tasks;
using ScoutFs.Service.Tests.Network;

namespace ScoutFs.Service.Tests;

/// <summary>A directory server with a few classes of a Windows domain, on the loopback interface (Debian's package
/// slapd).</summary>
internal sealed class DirectoryServer : IAsyncDisposable
{
    private const string Program = "/usr/sbin/slapd";

    private readonly DirectoryInfo _folder;
    private readonly IPEndPoint _address;
    private readonly Process _process;

    private DirectoryServer(DirectoryInfo folder, IPEndPoint address, Process process)
    {
        _folder = folder;
        _address = address;
        _process = process;
    }

    /// <summary>Why there can be none here; null: there can.</summary>
    public static string? FindFault() => File.Exists(Program) && File.Exists("/etc/ldap/schema/msuser.schema")
        ? null
        : "slapd is missing: apt-get install slapd";

    /// <summary>Starts one.</summary>
    /// <param name="entries">What it knows, as LDIF below "dc=example".</param>
    public static async Task<DirectoryServer> StartAsync(string entries)
    {
        var folder = Directory.CreateTempSubdirectory("scoutfs-slapd");
        string settings = Path.Combine(folder.FullName, "slapd.conf");
        string data = Path.Combine(folder.FullName, "data.ldif");
        var text = new StringBuilder();
        foreach (string schema in new[] { "core", "cosine", "nis", "inetorgperson", "msuser" })
            _ = text.Append(CultureInfo.InvariantCulture, $"include /etc/ldap/schema/{schema}.schema\n");
        _ = text.Append(
            CultureInfo.InvariantCulture,
            $"""
            objectclass ( 1.1.1 NAME 'numbered' SUP top AUXILIARY MAY ( cn $ objectSid $ uidNumber $ gidNumber ) )
            objectclass ( 1.1.2 NAME 'trustedDomain' SUP top STRUCTURAL MUST cn
              MAY ( securityIdentifier $ trustPosixOffset ) )
            sizelimit unlimited
            modulepath /usr/lib/ldap
            moduleload back_mdb
            database mdb
            suffix "dc=example"
            directory {folder.FullName}

            """);
        await File.WriteAllTextAsync(settings, text.ToString());
        await File.WriteAllTextAsync(
            data, "dn: dc=example\nobjectClass: domain\ndc: example\n\n" + entries);
        // Windows has more to say of each than is needed here.
        using (var loading = Process.Start("/usr/sbin/slapadd", ["-q", "-s", "-f", settings, "-l", data]))
        {
            await loading.WaitForExitAsync();
            if (loading.ExitCode != 0)
                throw new InvalidOperationException("slapadd refuses the entries.");
        }

        var address = LoopbackSlots.FindEndPoint();
        var process = Process.Start(Program, ["-d", "0", "-f", settings, "-h", $"ldap://{address}"]);
        var server = new DirectoryServer(folder, address, process);
        while (!process.HasExited && !await server.AnswersAsync())
            await Task.Delay(20);
        return server;
    }

    /// <summary>Connects as nobody in particular.</summary>
    public LdapConnection Connect()
    {
        var connection = new LdapConnection(new LdapDirectoryIdentifier(_address.Address.ToString(), _address.Port))
        {
            AuthType = AuthType.Anonymous,
        };
        connection.SessionOptions.ProtocolVersion = 3;
        return connection;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<bool> AnswersAsync()
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(_address);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
