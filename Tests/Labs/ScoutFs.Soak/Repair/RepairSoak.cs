using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Repair;

/// <summary><c>soak repair</c>: repairs damaged volumes in memory, and prints every seed that fails.</summary>
internal sealed record RepairSoak
{
    /// <summary>The first word of the command line.</summary>
    public const string Verb = "repair";

    private ulong First { get; init; } = 1;

    private ulong Last { get; init; } = 10_000;

    private string? Checker { get; init; }

    private ulong Every { get; init; } = 50;

    /// <summary>Parses the options; null if they are invalid.</summary>
    public static RepairSoak? Parse(string[] args)
    {
        var soak = args.Length % 2 == 0 ? new RepairSoak() : null;
        for (int i = 0; soak is not null && i < args.Length; i += 2)
        {
            string[] range = args[i + 1].Split('-', 2);
            soak = (args[i], NumberOf(range[0]), NumberOf(range[^1])) switch
            {
                ("--seeds", { } first, { } last) when first <= last => soak with { First = first, Last = last },
                ("--every", > 0 and { } every, _) when range.Length == 1 => soak with { Every = every },
                ("--checker", _, _) => soak with { Checker = args[i + 1] },
                _ => null,
            };
        }

        return soak;

        static ulong? NumberOf(string text) =>
            uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint number) ? number : null;
    }

    /// <summary>Runs all seeds.</summary>
    /// <returns>The exit code.</returns>
#pragma warning disable VSTHRD002 // The main thread has no synchronization context.
    public int Run() => RunAsync().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    private async Task<int> RunAsync()
    {
        var failed = new List<ulong>();
        long kills = 0;
        long reported = 0;
        int checks = 0;
        for (ulong seed = First; seed <= Last; seed++)
        {
            var sound = await SoundVolume.OfAsync(seed);
            var run = new RepairRun(seed, sound, await Accident.OfAsync(sound, new Prng(seed).Fork("accident")));
            string? failure;
            try
            {
                failure = await run.RunAsync();
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                failure = exception.ToString();
            }

            if (failure is null && Checker is not null && seed % Every == 0 && run.Result is not null)
            {
                failure = await RunCheckerAsync(run.Result);
                checks++;
            }

            if (failure is not null)
            {
                failed.Add(seed);
                await Console.Error.WriteLineAsync($"Seed {seed} failed ({run.Description}):\n  {failure}");
            }

            (kills, reported) = (kills + run.KillCount, reported + run.ReportedCount);
            if (seed % 500 != 0 && seed != Last)
                continue;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{Environment.CpuUsage.TotalTime.TotalSeconds:f0} CPU seconds: {seed - First + 1} volumes, {kills} "
                + $"kills, {reported} files reported, {checks} runs of the second checker, {failed.Count} failures"));
        }

        if (failed.Count > 0)
            await Console.Error.WriteLineAsync($"Again: dotnet run build.cs soak {Verb} --seeds {failed[0]}");
        return failed.Count == 0 ? 0 : 1;
    }

    private static void Save(VolumeEditorDevice device, IEnumerable<long> offsets, string path)
    {
        using var file = File.OpenHandle(path, System.IO.FileMode.CreateNew, FileAccess.Write);
        RandomAccess.SetLength(file, device.SizeBytes);
        byte[] chunk = new byte[VolumeEditorDevice.ChunkBytes];
        foreach (long offset in offsets)
        {
            device.Read(offset, chunk);
            RandomAccess.Write(file, chunk, offset);
        }
    }

    private async Task<string?> RunCheckerAsync(VolumeEditor volume)
    {
        var folder = Directory.CreateTempSubdirectory("scoutfs-repair-");
        try
        {
            string meta = Path.Combine(folder.FullName, "meta.img");
            string data = Path.Combine(folder.FullName, "data.img");
            Save(volume.Meta, volume.Meta.AllocatedOffsets(), meta);
            Save(volume.Data, [(long)FormatConstants.SuperBlkno * FormatConstants.SmallBlockBytes], data);
            using var process = Process.Start(
                new ProcessStartInfo(Checker!, [meta, data]) { RedirectStandardOutput = true })!;
            string output = await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? null : $"{Checker} rejects the result:\n{output}";
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
