using System;
using System.Globalization;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Soak.Names;

/// <summary>Measures case-insensitive lookups and creates in one huge directory of a synthetic volume.</summary>
internal static class DirectorySoak
{
    /// <summary>The command.</summary>
    public const string Verb = "windows-directory";

    private const int Calls = 2000;
    private const double Mebibyte = 1 << 20;

    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Reads the arguments.</summary>
    /// <returns>The number of names; null if the arguments are invalid.</returns>
    public static int? Parse(string[] args) => args switch
    {
        [] => 10_000_000,
        ["--names", var text] when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int names)
            && names is >= Calls and <= 100_000_000 => names,
        _ => null,
    };

    /// <summary>Prints the measurements.</summary>
    /// <returns>The exit status: 1 if a request had a wrong result.</returns>
    public static int Run(int names)
    {
        try
        {
#pragma warning disable VSTHRD002 // The engine uses other threads.
            RunAsync(names).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            return 0;
        }
        catch (InvalidDataException exception)
        {
            Console.Error.WriteLine(exception.Message);
            return 1;
        }
    }

    private static async Task RunAsync(int names)
    {
        var volume = new SyntheticVolume(SyntheticShape.OneDirectory(names));
        var node = await TestNode.StartAsync(volume.Meta, volume.Data);
        var windows = new WinFspOperations(node.Fs, new WinFspOptions { MountPoint = "X:" }, TimeProvider.System);
        bool isTooLarge = false;
        windows.Events.NameIndexTooLarge = _ => isTooLarge = true;
        byte[] descriptor = PosixDescriptor.Make(
            new InodeItem { Mode = FileMode.Regular | 0x1a4 }, default, default, new IdMap([], null));
        var prng = new Prng(1);
        long baseBytes = GC.GetTotalMemory(forceFullCollection: true);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{names:n0} names; CPU includes computing the blocks; memory includes the engine's caches"));
        Console.WriteLine($"{"per request",-24}{"64 KiB reads",14}{"CPU, µs",14}{"live heap, MiB",16}");

        await MeasureAsync("lookup, exact", Calls, NtStatus.Success, _ => FindAsync(AnyName()));
        await MeasureAsync("first miss", 1, NtStatus.ObjectNameNotFound, _ => FindAsync(@"\missing"));
        if (isTooLarge)
            Console.WriteLine("The directory exceeds the limit of the index, and is case-sensitive.");
        await MeasureAsync(
            "lookup, other case", Calls, isTooLarge ? NtStatus.ObjectNameNotFound : NtStatus.Success,
            _ => FindAsync(AnyName().ToUpperInvariant()));
        await MeasureAsync("miss", Calls, NtStatus.ObjectNameNotFound, call => FindAsync(NewName(call, 'P')));
        await MeasureAsync("create", Calls, NtStatus.Success, call => CreateAsync(NewName(call, 'p')));
        if (!isTooLarge)
        {
            await MeasureAsync(
                "create, name is taken", Calls, NtStatus.ObjectNameCollision,
                _ => CreateAsync(AnyName().ToLowerInvariant()));
        }

        windows.Dispose();
        await node.UnmountAsync();

        string AnyName() => '\\' + Encoding.ASCII.GetString(SyntheticShape.NameOf(prng.NextInt32(names)));

        // The on-disk hash keeps similar names together, so only a name like the others falls among their entries.
        string NewName(int call, char zero)
        {
            string name = Encoding.ASCII.GetString(SyntheticShape.NameOf((int)((long)call * names / Calls)));
            return $@"\{name[..^1]}{(char)(name[^1] - '0' + zero)}";
        }

        async Task<NtStatus> FindAsync(string path) =>
            (await windows.Opener.GetSecurityByNameAsync(path, wantsDescriptor: true, None)).Status;

        async Task<NtStatus> CreateAsync(string path)
        {
            var (status, opened) = await windows.Creator.CreateAsync(
                new Creation { Path = path, Granted = AccessRights.WriteData, Descriptor = descriptor }, None);
            if (status == NtStatus.Success)
                windows.Closer.Close(opened.File);
            return status;
        }

        async Task MeasureAsync(string what, int calls, NtStatus expected, Func<int, Task<NtStatus>> request)
        {
            var (readBytes, cpu) = (volume.Meta.BytesRead, Environment.CpuUsage.TotalTime);
            for (int call = 0; call < calls; call++)
            {
                if (await request(call) is var status && status != expected)
                    throw new InvalidDataException($"{what}: request {call} returned {status}, not {expected}.");
            }

            double reads = (double)(volume.Meta.BytesRead - readBytes) / FormatConstants.LargeBlockBytes / calls;
            double micros = (Environment.CpuUsage.TotalTime - cpu).TotalMicroseconds / calls;
            double heap = (GC.GetTotalMemory(forceFullCollection: true) - baseBytes) / Mebibyte;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{what,-24}{reads,14:n2}{micros,14:n0}{heap,16:n0}"));
        }
    }
}
