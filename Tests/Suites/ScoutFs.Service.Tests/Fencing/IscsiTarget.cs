using System;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Service.Tests.Network;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Disks that machines share over iSCSI: Debian's tgt on a port of this machine, over image files.</summary>
/// <remarks>It ends by itself after some minutes, whatever becomes of the test.</remarks>
internal sealed class IscsiTarget : IAsyncDisposable
{
    private const string Target = "iqn.2026-01.test:volume";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("scoutfs-iscsi-");
    private readonly string _control = Random.Shared.Next(1000, 30_000).ToString(CultureInfo.InvariantCulture);
    private readonly string _portal = LoopbackSlots.FindEndPoint().ToString();
    private readonly Process _process;

    private IscsiTarget() =>
        _process = Start("timeout", "300", "tgtd", "-f", "-C", _control, "--iscsi", "portal=" + _portal);

    /// <summary>Why there can be none here; null: there can.</summary>
    public static string? FindFault()
    {
        if (!NativeLibrary.TryLoad("libiscsi.so.7", out nint library))
            return "libiscsi is missing: apt-get install libiscsi7";
        NativeLibrary.Free(library);
        if (!File.Exists("/usr/sbin/tgtd"))
            return "tgtd is missing: apt-get install tgt";
        return Environment.UserName == "root" ? null : "tgtd needs root";
    }

    /// <summary>Starts it with an empty disk of each size, numbers 1 and 2.</summary>
    public static async Task<IscsiTarget> StartAsync(params long[] sizesBytes)
    {
        var target = new IscsiTarget();
        try
        {
            var timeout = Stopwatch.StartNew();
            while (await target.TryControlAsync("target", "show") is { Length: > 0 } fault)
            {
                Assert.That(timeout.Elapsed, Is.LessThan(TimeSpan.FromMinutes(2)), fault);
                await Task.Delay(50);
            }

            await target.ControlAsync("target", "new", "--tid", "1", "--targetname", Target);
            foreach (var (sizeBytes, number) in sizesBytes.Select((size, index) => (size, index + 1)))
            {
                string image = Path.Combine(target._folder.FullName, $"disk{number}.img");
                BlockDevices.CreateImage(image, sizeBytes);
                await target.ControlAsync(
                    "logicalunit", "new", "--tid", "1", "--lun", $"{number}", "--backing-store", image);
            }

            await target.ControlAsync("target", "bind", "--tid", "1", "--initiator-address", "ALL");
            return target;
        }
        catch
        {
            await target.DisposeAsync();
            throw;
        }
    }

    /// <summary>Logs a machine in, for one disk.</summary>
    public IscsiDisk Connect(string machine, int number) => new(_portal, Target, number, machine);

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        foreach (string left in Directory.GetFiles("/run/tgtd", $"socket.{_control}*"))
            File.Delete(left);
        _folder.Delete(recursive: true);
    }

    private async Task ControlAsync(string mode, string operation, params string[] arguments) =>
        Assert.That(await TryControlAsync(mode, operation, arguments), Is.Empty);

    private async Task<string> TryControlAsync(string mode, string operation, params string[] arguments)
    {
        using var process = Start(
            "tgtadm", ["-C", _control, "--lld", "iscsi", "--mode", mode, "--op", operation, .. arguments]);
        string said = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? "" : $"tgtadm {operation} {mode}: {process.ExitCode} {said}";
    }

    private static Process Start(string program, params string[] arguments) => Process.Start(
        new ProcessStartInfo(program, arguments) { RedirectStandardError = true, RedirectStandardOutput = true })!;
}
