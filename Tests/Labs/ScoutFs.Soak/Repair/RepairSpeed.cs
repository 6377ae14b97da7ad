using System;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Soak.Mounted;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Offline.Repair;

namespace ScoutFs.Soak.Repair;

/// <summary>Measures the repair of a synthetic volume to an image file.</summary>
internal sealed record RepairSpeed
{
    /// <summary>The command.</summary>
    public const string Verb = "repair-speed";

    private ulong Files { get; init; } = 1_000_000;

    private string Directory { get; init; } = Path.GetTempPath();

    private string Loss { get; init; } = "nothing";

    /// <summary>Reads the arguments; null if they are invalid.</summary>
    public static RepairSpeed? Parse(string[] args) => OptionPairs.Parse<RepairSpeed>(
        args,
        static (parsed, name, value) => (name, value) switch
        {
            ("--files", _) when ulong.TryParse(value, CultureInfo.InvariantCulture, out ulong files)
                && files > 0 => parsed with { Files = files },
            ("--dir", _) => parsed with { Directory = value },
            ("--lose", "nothing" or "root" or "super") => parsed with { Loss = value },
            _ => null,
        });

    /// <summary>Prints the measurements.</summary>
    /// <returns>The exit status: 1 if the result is not consistent and complete.</returns>
    public int Run()
    {
        string path = Path.Combine(Directory, Path.GetRandomFileName());
        try
        {
#pragma warning disable VSTHRD002 // The device uses other threads.
            return RunAsync(path).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
        finally
        {
            File.Delete(path);
        }
    }

    private async Task<int> RunAsync(string path)
    {
        const int BlockBytes = FormatConstants.LargeBlockBytes;
        var volume = new SyntheticVolume(new SyntheticShape(Files));
        if (Loss != "nothing")
        {
            (long offsetBytes, int bytes) = Loss == "root"
                ? ((long)volume.Super.FsRoot.Ref.Blkno.Value * BlockBytes, BlockBytes)
                : ((long)FormatConstants.SuperBlkno * FormatConstants.SmallBlockBytes, FormatConstants.SmallBlockBytes);
            _ = await volume.Meta.WriteAsync(offsetBytes, AlignedBuffer.Create(bytes), CancellationToken.None);
        }

        long sizeBytes = (((long)volume.UsedMetaBlocks * 4) + 200_000) * BlockBytes;
        var opened = BlockDevices.Open(path, DeviceOpenOptions.ForWriting with { CreateSizeBytes = sizeBytes });
        await using var target = opened.Device ?? throw new IOException(opened.Message);
        var cpuBefore = Environment.CpuUsage.TotalTime;
        var watch = Stopwatch.StartNew();
        var report = await VolumeRepair.RunAsync(
            volume.Meta,
            volume.Data,
            target,
            new RepairOptions { Seed = 1, Now = DateTimeOffset.UnixEpoch },
            CancellationToken.None);
        double seconds = watch.Elapsed.TotalSeconds;
        double cpuSeconds = (Environment.CpuUsage.TotalTime - cpuBefore).TotalSeconds;
        using var process = Process.GetCurrentProcess();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{Files:n0} files, {report.Items:n0} items: {seconds:f1} s ({report.Items / seconds:n0} items/s), "
            + $"{cpuSeconds:f1} CPU s ({report.Items / cpuSeconds:n0} items/s), "
            + $"peak memory {process.PeakWorkingSet64 >> 20} MiB, {report.MetaBlocksUsed / 16:n0} MiB of metadata"));
        var check = await VolumeChecker.CheckAsync(
            target, volume.Data, new CheckOptions(), null, CancellationToken.None);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{check.Findings.Count} findings, {report.AffectedFiles} affected files"));
        return check.Findings.Count == 0 && report.AffectedFiles == 0 && report.Items == (long)volume.Shape.Items
            ? 0
            : 1;
    }
}
