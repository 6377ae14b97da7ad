using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Driver;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Testing.Windows.Model;

/// <summary>Keeps reads and writes waiting for slow recalls on all nodes, while a scanner opens their files.</summary>
/// <param name="nodes">The cluster.</param>
/// <param name="clock">The clock of its front ends.</param>
/// <param name="prng">Decides the calls.</param>
internal sealed class RecallLoad(IReadOnlyList<ComparedDrive> nodes, PacedClock clock, Prng prng)
{
    private const int Page = 4096;
    private const int Pages = 3;
    private const int MaxFiles = 8;
    private const uint FileNotFound = 2;
    private const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    private readonly List<Recall> _recalls = [];

    /// <summary>The number of recalls that were begun.</summary>
    public int Count { get; private set; }

    /// <summary>Lets five seconds pass, scans one file, and perhaps stages a page of it. Blocks.</summary>
    /// <exception cref="InvalidDataException">A call has failed.</exception>
    public void Step()
    {
        if (_recalls.Count < MaxFiles)
            Begin(nodes[prng.NextInt32(nodes.Count)], $"offline{++Count}");
        clock.Advance(TimeSpan.FromSeconds(5.1));
        var recall = _recalls[prng.NextInt32(_recalls.Count)];
        var calls = new Win32Calls(recall.Drive.Kernel);
        Expect(0, clock.Promptly(() => calls.GetFileAttributesEx(recall.Path, out _)));
        Expect(FileNotFound, clock.Promptly(() => Touch(calls, recall.Path + ":Zone.Identifier", Rights.AllRead)));

        // This open waits for the recall, and must not delay a rename meanwhile.
        uint access = prng.NextInt32(4) == 0 ? Rights.AllWrite : Rights.AllRead;
        recall.Calls.Add(recall.Drive.Kernel.Activity.Start(() => Expect(0, Touch(calls, recall.Path, access))));
        if (prng.NextInt32(2) == 0)
            Stage(recall);
    }

    /// <summary>Completes all recalls.</summary>
    public void Finish()
    {
        while (_recalls.Count > 0)
            Stage(_recalls[0]);
    }

    private static void Expect(uint expected, uint error)
    {
        if (error != expected)
            throw new InvalidDataException($"A call on an offline file returned {error} instead of {expected}.");
    }

    private static uint Touch(Win32Calls calls, string path, uint access) =>
        calls.CreateFile(path, access, ShareAll, FileMode.Open, out var file) is not 0 and var error
            ? error
            : calls.CloseHandle(file!);

    private void Begin(ComparedDrive drive, string name)
    {
        var calls = new Win32Calls(drive.Kernel);
        byte[] data = [.. Enumerable.Range(Count, Pages * Page).Select(static number => (byte)(number % 251))];
        Expect(0, calls.CreateFile(
            $@"X:\{name}", Rights.AllRead | Rights.AllWrite, ShareAll, FileMode.Create, out var file));
        Expect(0, calls.WriteFile(file!, data, out _));
        ulong ino = NodeComparison.Wait(drive.Mount.FindAsync(name, default)).Ino;
        ulong version = NodeComparison.Wait(drive.Fs.GetAttributesAsync(ino, default)).Item.DataVersion;
        Expect(0, (uint)NodeComparison.Wait(drive.Fs.ReleaseAsync(ino, 0, Pages * Page, version, default)));
        bool writes = prng.NextInt32(2) == 0;
        var call = drive.Kernel.Activity.Start(() =>
        {
            byte[] read = new byte[data.Length];
            Expect(0, writes ? calls.WriteFile(file!, data.AsSpan(0, 1), out _, 0) : 0);
            Expect(0, calls.ReadFile(file!, read, out _, 0) | calls.CloseHandle(file!));
            Expect((uint)data.Length, (uint)read.AsSpan().CommonPrefixLength(data));
        });
        clock.Until(() => drive.Mount.ListRequests(new HashSet<ulong> { ino }).Count > 0);
        _recalls.Add(new Recall(drive, $@"X:\{name}", ino, version, data, [call]));
    }

    // An agent on any node stages the last page first, so that the request keeps waiting.
    private void Stage(Recall recall)
    {
        var agent = nodes[prng.NextInt32(nodes.Count)];
        int offset = --recall.OfflinePages * Page;
        Expect(0, (uint)NodeComparison.Wait(new ArchiveFiles(agent.Fs, agent.Mount.Caches).StageAsync(
            recall.Ino, (ulong)offset, recall.Data.AsMemory(offset, Page), recall.Version, default)).Error);
        if (offset > 0)
            return;
        var all = Task.WhenAll(recall.Calls);
        clock.Until(() => all.IsCompleted);
        _ = _recalls.Remove(recall);
        if (all.Exception is { } failure)
            throw new InvalidDataException(failure.Message, failure);
    }

    private sealed record Recall(
        ComparedDrive Drive, string Path, ulong Ino, ulong Version, byte[] Data, List<Task> Calls)
    {
        public int OfflinePages { get; set; } = Pages;
    }
}
