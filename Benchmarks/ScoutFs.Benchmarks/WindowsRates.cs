using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Fsp;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Benchmarks;

/// <summary>Measures the Windows front end with WinFsp's callback sequences for common operations, on one thread and
/// memory devices.</summary>
/// <remarks>WinFsp's own strings and buffers are allocated in advance and not counted.</remarks>
internal static class WindowsRates
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "windows";

    // The first rounds warm up the JIT compiler.
    private const int DefaultRounds = 8;
    private const int Slices = 10;
    private const int Files = 50_000;
    private const int FilesPerDirectory = 10_000;
    private const int LargeBytes = 1 << 20;
    private const int SmallBytes = 4096;
    private const int LargeFileBytes = 64 << 20;

    private const uint ReadAccess = Rights.AllRead;
    private const uint WriteAccess = Rights.AllRead | Rights.AllWrite;
    private const uint CreateDisposition = 2u << 24;
    private const uint OpenDisposition = 1u << 24;
    private const uint NoDirectory = FileSystemBase.FILE_NON_DIRECTORY_FILE;
    private const uint ArchiveFlag = 0x20;
    private const uint AccessTimeFlag = 0x20;

    // Typical for files in a user's folder: every entry is inherited.
    private static readonly byte[] Descriptor = Sddl.Parse(
        "O:S-1-5-21-1-2-3-1001G:S-1-5-21-1-2-3-513D:AI(A;ID;FA;;;SY)(A;ID;FA;;;BA)(A;ID;FA;;;S-1-5-21-1-2-3-1001)")
        .ToBytes();

    private static readonly CancellationToken None = CancellationToken.None;

    // The rates of each round, per second of CPU time.
    private static readonly Dictionary<string, List<double>> Rates = [];

    private static NtCalls _calls = null!;
    private static string _part = "";

    /// <summary>Runs <c>windows [ROUNDS [PART]]</c>. PART selects lines by prefix.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        int rounds = args.Length > 0 ? int.Parse(args[0], CultureInfo.InvariantCulture) : DefaultRounds;
        _part = args.Length > 1 ? args[1] : "";
        await using var meta = new RamDisk("meta", 1_000_000L * FormatConstants.LargeBlockBytes);
        await using var data = new RamDisk("data", 30_000_000L * FormatConstants.SmallBlockBytes);
        await TestNode.FormatAsync(meta, data);
        SimulatedHost.Install();
        for (int round = 1; round <= rounds; round++)
        {
            Console.WriteLine($"round {round}");
            string folder = $@"\{round}";
            string[] names = [.. Enumerable.Range(0, Files).Select(i => string.Create(
                CultureInfo.InvariantCulture, $@"{FolderOf(folder, i / FilesPerDirectory)}\file {i}.txt"))];
            await WithMountAsync(files => Measure(files, folder, names));
            await WithMountAsync(files => Print(
                "open, close after mounting", Files, 4, i => Close(files, Open(files, names[i], ReadAccess))));
        }

        Console.WriteLine(BuildComparison.ResultsHeading);
        foreach (var (what, rates) in Rates)
            Figures.Print($"  {what,-28} {Figures.Median([.. rates.Skip(rates.Count / 2)]),11:n0}");
        return 0;

        async Task WithMountAsync(Action<FileSystemBase> work)
        {
            var node = await TestNode.StartAsync(meta, data);
            _ = await node.Fs.SetAttributesAsync(
                FormatConstants.RootIno, new AttributeChanges { Permissions = 0x1ff }, None);
            var (mount, host) = await MountAsync(node);
            _calls = new NtCalls(host);
            work(host.FileSystem());
            await mount.DisposeAsync();
            await node.UnmountAsync();
        }
    }

    // BuildComparison runs this program with the assemblies of earlier builds, whose types are in other namespaces.
    private static async Task<(IAsyncDisposable Mount, FileSystemHost Host)> MountAsync(TestNode node)
    {
        var start = Assembly.Load("ScoutFs.Driver.WinFsp").GetExportedTypes()
            .Single(static type => type.Name == nameof(WinFspMount)).GetMethod(nameof(WinFspMount.StartAsync))!;
        object options = Activator.CreateInstance(start.GetParameters()[1].ParameterType)!;
        options.GetType().GetProperty(nameof(WinFspOptions.MountPoint))!.SetValue(options, "X:");
        var starting = (Task)start.Invoke(null, [node.Fs, options, NullLogger.Instance, None])!;
        await starting;
        object mount = starting.GetType().GetProperty("Result")!.GetValue(starting)!;
        var host = mount.GetType().GetProperty(
            nameof(WinFspMount.Host), BindingFlags.Instance | BindingFlags.NonPublic);
        return ((IAsyncDisposable)mount, (FileSystemHost)host!.GetValue(mount)!);
    }

    private static string FolderOf(string parent, int number) =>
        string.Create(CultureInfo.InvariantCulture, $@"{parent}\folder {number}");

    private static void Measure(FileSystemBase files, string folder, string[] names)
    {
        Close(files, Create(files, folder, FileSystemBase.FILE_DIRECTORY_FILE));
        string[] folders = new string[Files / FilesPerDirectory];
        for (int i = 0; i < folders.Length; i++)
        {
            folders[i] = FolderOf(folder, i);
            Close(files, Create(files, folders[i], FileSystemBase.FILE_DIRECTORY_FILE));
        }

        // WinFsp passes the name of a single-name listing in upper case.
        string[] patterns = Array.ConvertAll(names, name => name[(name.LastIndexOf('\\') + 1)..].ToUpperInvariant());
        Print("create, close", Files, 4, i => Close(files, Create(files, names[i], NoDirectory)), isNeeded: true);
        Expect(files.Flush(null, null, out _));
        Print("open, close", Files, 4, i => Close(files, Open(files, names[i], ReadAccess)));
        Print("open, close again", Files, 4, i => Close(files, Open(files, names[i], ReadAccess)));
        Print("open, attributes, close", Files, 5, i => ReadAttributes(files, names[i]));
        Print("open, list one name, close", Files, 5, i => ListOne(files, folders[i / FilesPerDirectory], patterns[i]));
        Print("open, overwrite, close", Files, 5, i => Overwrite(files, names[i]));
        Expect(files.Flush(null, null, out _));
        Print("attributes by name", Files, 1, i => Look(files, names[i]));
        object small = Open(files, names[0], WriteAccess);
        Print("attributes of an open file", Files * 5, 1, _ => Expect(files.GetFileInfo(null, small, out var _)));
        Transfer(files, small, "4 KiB", SmallBytes, SmallBytes);
        Close(files, small);
        object large = Open(files, names[1], WriteAccess);
        Transfer(files, large, "1 MiB", LargeBytes, LargeFileBytes);
        Close(files, large);
        object directory = Open(files, folders[0], ReadAccess);
        Print("list 10 000 files", 10, 1, _ => List(files, directory));
        Close(files, directory);
    }

    private static unsafe void Transfer(FileSystemBase files, object file, string what, int bytes, int fileBytes)
    {
        IntPtr buffer = (IntPtr)NativeMemory.AlignedAlloc((nuint)bytes, SmallBytes);
        new Span<byte>((void*)buffer, bytes).Fill(7);
        int places = fileBytes / bytes;
        int count = places == 1 ? Files * 2 : places * 16;
        byte[] copy = GC.AllocateUninitializedArray<byte>(fileBytes);
        copy.AsSpan().Fill(7);
        Func<int, int> write = at => files.Write(
            null, file, buffer, (ulong)(at % places) * (ulong)bytes, (uint)bytes, false, false, out _, out _);
        Func<int, int> read = at => files.Read(
            null, file, buffer, (ulong)(at % places) * (ulong)bytes, (uint)bytes, out _);
        bool mustWrite = _part.StartsWith("read", StringComparison.Ordinal);
        Print($"write {what}", count, 1, i => ExpectLater(i, write), mustWrite);
        Print($"read {what}", count, 1, i => ExpectLater(i, read));

        // Spread over as much memory as the file's data.
        Print($"copy {what} in memory", count, 1, i => copy.AsSpan(i % places * bytes, bytes).CopyTo(
            new Span<byte>((void*)buffer, bytes)));
        NativeMemory.AlignedFree((void*)buffer);
    }

    private static object Create(FileSystemBase files, string path, uint options)
    {
        byte[]? parent = [];
        int end = Math.Max(1, path.LastIndexOf('\\'));
        Expect(files.GetSecurityByName(path[..end], out _, ref parent));
        uint attributes = options == NoDirectory ? ArchiveFlag : 0;
        Expect(files.CreateEx(
            path, options | CreateDisposition, WriteAccess, attributes, Descriptor, 0, 0, 0, false, out _,
            out object? file, out _, out _));
        return file!;
    }

    private static object Open(FileSystemBase files, string path, uint access)
    {
        byte[]? descriptor = [];
        Expect(files.GetSecurityByName(path, out _, ref descriptor));
        Expect(files.Open(path, OpenDisposition, access, out _, out object? file, out _, out _));
        return file!;
    }

    // GetFileAttributes.
    private static void ReadAttributes(FileSystemBase files, string path)
    {
        object file = Open(files, path, Rights.ReadAttributes);
        Expect(files.GetFileInfo(null, file, out _));
        Close(files, file);
    }

    // FindFirstFile without wildcards.
    private static void ListOne(FileSystemBase files, string folder, string name)
    {
        object directory = Open(files, folder, ReadAccess);
        Expect(files.GetDirInfoByName(null, directory, name, out _, out _));
        Close(files, directory);
    }

    // CreateFile with CREATE_ALWAYS.
    private static void Overwrite(FileSystemBase files, string path)
    {
        object file = Open(files, path, WriteAccess);
        Expect(files.OverwriteEx(null, file, 0, false, 0, 0, 0, out _));
        Close(files, file, AccessTimeFlag | FileSystemBase.CleanupSetAllocationSize);
    }

    private static void Look(FileSystemBase files, string path)
    {
        byte[]? descriptor = [];
        Expect(files.GetSecurityByName(path, out _, ref descriptor));
    }

    private static void Close(FileSystemBase files, object file, uint flags = AccessTimeFlag)
    {
        files.Cleanup(null, file, null, flags);
        files.Close(null, file);
    }

    private static unsafe void List(FileSystemBase files, object directory)
    {
        byte[] buffer = GC.AllocateUninitializedArray<byte>(1 << 16, pinned: true);
        string? marker = null;
        fixed (byte* start = buffer)
        {
            while (true)
            {
                // The call completes asynchronously if items must be read; after that they are cached.
                int before = _calls.StrayAnswers;
                int status = files.ReadDirectory(
                    null, directory, null, marker, (IntPtr)start, (uint)buffer.Length, out uint used);
                if (status == FileSystemBase.STATUS_PENDING)
                {
                    WaitForAnswer(before);
                    continue;
                }

                Expect(status);
                marker = LastName(buffer.AsSpan(0, (int)used));
                if (marker is null)
                    return;
            }
        }
    }

    // Null means that the listing is complete.
    private static string? LastName(ReadOnlySpan<byte> entries)
    {
        const int header = 104;
        string? name = null;
        for (int at = 0; at < entries.Length;)
        {
            int length = BitConverter.ToUInt16(entries[at..]);
            if (length == 0)
                return null;
            if (((at + length + 7) & ~7) >= entries.Length)
                name = MemoryMarshal.Cast<byte, char>(entries[(at + header)..(at + length)]).ToString();
            at += (length + 7) & ~7;
        }

        return name;
    }

    private static void Expect(int status)
    {
        if (status != FileSystemBase.STATUS_SUCCESS)
            throw new InvalidOperationException($"A callback answered 0x{status:x8}.");
    }

    // An asynchronous completion has no matching request here; the host counts these.
    private static void ExpectLater(int number, Func<int, int> callback)
    {
        int before = _calls.StrayAnswers;
        int status = callback(number);
        if (status == FileSystemBase.STATUS_PENDING)
            WaitForAnswer(before);
        else
            Expect(status);
    }

    // A separate method, because the lambda allocates a closure.
    private static void WaitForAnswer(int before) => SpinWait.SpinUntil(() => _calls.StrayAnswers != before);

    private static void Print(string what, int count, int callbacks, Action<int> work, bool isNeeded = false)
    {
        if (!isNeeded && !what.StartsWith(_part, StringComparison.Ordinal))
            return;

        // Otherwise a random line would pay for collecting what the earlier ones have allocated.
        GC.Collect();
        long bytes = GC.GetAllocatedBytesForCurrentThread();
        var processors = Environment.CpuUsage.TotalTime;
        var watch = Stopwatch.StartNew();
        for (int slice = 1, i = 0; slice <= Slices; slice++)
        {
            BuildComparison.WaitForTurn();
            for (int end = count * slice / Slices; i < end; i++)
                work(i);
        }

        double seconds = watch.Elapsed.TotalSeconds;
        double used = (Environment.CpuUsage.TotalTime - processors).TotalSeconds;
        bytes = GC.GetAllocatedBytesForCurrentThread() - bytes;
        BuildComparison.WaitForTurn();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  {what,-28} {count / seconds,11:n0}/s, {count / used,11:n0} a second of processor time, "
            + $"{bytes / count,7:n0} B in {callbacks} callbacks"));
        if (!Rates.TryGetValue(what, out var rates))
            Rates.Add(what, rates = []);
        rates.Add(count / used);
    }
}
