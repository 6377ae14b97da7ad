using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Integration.Tests.Devices;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>A Samba server that shares one directory. Nobody else can reach it: it has a network of its own, with
/// nothing in it but the loopback interface, and its clients run there, too.</summary>
internal sealed class SambaServer : IAsyncDisposable
{
    private const string Share = "//127.0.0.1/volume";
    private const string Ready = "waiting for connections";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    private readonly string _folder;
    private readonly Process _server;

    private SambaServer(string folder, Process server) => (_folder, _server) = (folder, server);

    private static string[] Login => ["--user=root%secret", "--configfile=smb.conf"];

    /// <summary>What is missing on this machine, and how to get it; null: nothing is.</summary>
    public static string? FindFault()
    {
        string[] needed = ["smbd", "smbpasswd", "smbclient", "smbcacls", "unshare", "nsenter", "ip"];
        string[] folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        string? missing = needed.FirstOrDefault(
            name => !folders.Any(folder => File.Exists(Path.Combine(folder, name))));
        if (!Environment.IsPrivilegedProcess)
            return "Samba needs root.";
        return missing is null
            ? null
            : $"{missing} is missing. \"apt-get install samba samba-vfs-modules smbclient iproute2\" installs it.";
    }

    /// <summary>Starts a server.</summary>
    /// <param name="folder">Empty directory for what the server keeps for itself.</param>
    /// <param name="shared">Directory to share.</param>
    public static async Task<SambaServer> StartAsync(string folder, string shared)
    {
        string configuration = Path.Combine(folder, "smb.conf");
        await File.WriteAllTextAsync(configuration, Configure(folder, shared));
        Run("sh", "-c", $"printf 'secret\\nsecret\\n' | smbpasswd -c '{configuration}' -s -a root");

        // The processes end with the first of them, in whose namespace they are. When smbd exits, it signals its
        // whole process group, so it needs one of its own.
        const string serve = "ip link set lo up && exec setsid smbd --foreground --no-process-group --debuglevel=2 "
            + "--debug-stdout --configfile=smb.conf 2>&1";
        var server = Process.Start(
            new ProcessStartInfo("unshare", ["--net", "--pid", "--fork", "--kill-child", "sh", "-c", serve])
            {
                WorkingDirectory = folder,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        var samba = new SambaServer(folder, server);
        try
        {
            await samba.WaitUntilReadyAsync().WaitAsync(WaitTimeout);
            return samba;
        }
        catch
        {
            await samba.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs commands of smbclient, whose current directory is the server's folder.</summary>
    /// <returns>What it prints.</returns>
    public string Run(string commands)
    {
        // Only the last command decides about the exit code.
        string text = RunInNetwork(["smbclient", Share, .. Login, "--quiet", "--command", commands]);
        Assert.That(text, Does.Not.Contain("NT_STATUS"));
        return text;
    }

    /// <summary>A security descriptor: control, owner, group and entries.</summary>
    public string[] GetSecurity(string name) =>
    [
        .. RunInNetwork(["smbcacls", Share, name, .. Login, "--numeric"]).Split('\n')
            .Where(static line => !line.StartsWith("REVISION", StringComparison.Ordinal)),
    ];

    /// <summary>Replaces a security descriptor, but for its control.</summary>
    public void SetSecurity(string name, params string[] parts) => RunInNetwork(
    [
        "smbcacls", Share, name, .. Login, "--numeric",
        "--set", string.Join(',', parts.Where(static part => !part.StartsWith("CONTROL", StringComparison.Ordinal))),
    ]);

    /// <summary>Ends the server.</summary>
    public async ValueTask DisposeAsync()
    {
        // smbd exits at the end of its input, and unshare only after all processes in the namespace. If unshare were
        // killed, they could still be using the share when it is unmounted.
        try
        {
            _server.StandardInput.Close();
            await _server.WaitForExitAsync().WaitAsync(WaitTimeout);
        }
        finally
        {
            _server.Kill();
            _server.Dispose();
        }
    }

    private static string Configure(string folder, string shared) =>
        $"""
        [global]
        server role = standalone server
        interfaces = 127.0.0.1
        bind interfaces only = yes
        smb ports = 445
        load printers = no
        disable spoolss = yes
        private dir = {folder}
        state directory = {folder}
        cache directory = {folder}
        lock directory = {folder}
        pid directory = {folder}
        ncalrpc dir = {folder}/ncalrpc
        [volume]
        path = {shared}
        read only = no
        vfs objects = acl_xattr streams_xattr
        store dos attributes = yes
        ea support = yes

        """;

    private static string Run(string program, params string[] arguments)
    {
        Assert.That(TestDisk.TryRun(program, out string text, arguments), Is.True, text);
        return text;
    }

    private string RunInNetwork(string[] command) => Run(
        "nsenter", [$"--net=/proc/{_server.Id}/ns/net", $"--wd={_folder}", "--", "env", "TZ=UTC", .. command]);

    private async Task WaitUntilReadyAsync()
    {
        string text = "";
        while (!text.Contains(Ready, StringComparison.Ordinal))
        {
            string? line = await _server.StandardOutput.ReadLineAsync();
            if (line is null)
                Assert.Fail($"smbd has ended:\n{text}");
            text += line + "\n";
        }

        // Nobody needs the rest, but the server must not wait for a reader.
        _ = _server.StandardOutput.BaseStream.CopyToAsync(Stream.Null);
    }
}
