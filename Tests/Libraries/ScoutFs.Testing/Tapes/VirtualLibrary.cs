using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Testing.Tapes;

/// <summary>tgt's tape library on loopback, with two drives and the cartridges TAPE01L8 to TAPE04L8.</summary>
public sealed class VirtualLibrary : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("scoutfs-tapes-");
    private readonly int _megabytes;
    private readonly int _port;

    private VirtualLibrary(int megabytes)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _port = ((IPEndPoint)listener.LocalEndpoint).Port;
        _megabytes = megabytes;
    }

    /// <summary>The changer's URL.</summary>
    public string Changer => UrlOf(1);

    /// <summary>The drives' URLs.</summary>
    public IReadOnlyList<string> Drives => [UrlOf(2), UrlOf(3)];

    /// <summary>Starts it with blank cartridges of this size, or skips the test if this host cannot run it.</summary>
    public static async Task<VirtualLibrary> StartAsync(int megabytes = 1024)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || !File.Exists("/usr/sbin/tgtd")
            || !NativeLibrary.TryLoad("libiscsi.so.7", out _))
            Assert.Ignore("The virtual library needs Linux, root, and: apt-get install tgt libiscsi7");
        var library = new VirtualLibrary(megabytes);
        await library.PowerOnAsync();
        return library;
    }

    /// <summary>The URL of a logical unit.</summary>
    public string UrlOf(int lun) => $"iscsi://127.0.0.1:{_port}/iqn.2026-01.test:tape/{lun}";

    /// <summary>Starts the target, with all cartridges in their slots.</summary>
    public Task PowerOnAsync() => RunAsync("start", "--port", $"{_port}", "--megabytes", $"{_megabytes}");

    /// <summary>Kills the target.</summary>
    public Task PowerOffAsync() => RunAsync("stop");

    /// <summary>Takes the cartridge out of export slot 1 or 2.</summary>
    public Task TakeAsync(int slot = 1) => RunAsync("take", $"{slot}");

    /// <summary>Puts a cartridge into export slot 1 or 2.</summary>
    public Task PutAsync(string barcode, int slot = 1) => RunAsync("put", $"{slot}", barcode);

    /// <summary>Puts a further cartridge, a copy of TAPE04L8, into export slot 1.</summary>
    public Task PutNewAsync(string barcode)
    {
        File.Copy(Path.Join(_folder.FullName, "TAPE04L8"), Path.Join(_folder.FullName, barcode));
        return PutAsync(barcode);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await PowerOffAsync();
        _folder.Delete(recursive: true);
    }

    private async Task RunAsync(string command, params string[] arguments)
    {
        string script = Path.Combine(AppContext.BaseDirectory, "Tape", "virtual-library");
        using var process = Process.Start(
            new ProcessStartInfo("bash", [script, command, _folder.FullName, .. arguments])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        string errors = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, errors);
    }
}
