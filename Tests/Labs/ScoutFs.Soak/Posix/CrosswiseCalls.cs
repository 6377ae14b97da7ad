using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.IO.MemoryMappedFiles;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Soak.Mounted;
using ScoutFs.Testing.Syscalls;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Posix;

/// <summary>Threads on all nodes create, rename and remove the same names and store to the same mapped pages, in
/// bursts. Between bursts the kernels fill their caches, and must agree.</summary>
/// <param name="roots">The same directory on each node.</param>
/// <param name="seed">Determines the calls, but not their order.</param>
internal sealed class CrosswiseCalls(string[] roots, ulong seed)
{
    private const int Threads = 6;
    private const int Directories = 3;
    private const int Names = 5;
    private const int CallsPerBurst = 25;
    private const int SlotBytes = 1024;
    private const int LongestPauseMs = 5000;

    private readonly Prng _random = new(seed);
    private readonly long[] _stored = new long[Threads];
    private readonly long[] _longestMs = new long[Threads];

    /// <summary>Number of steps so far, each of one or a few calls.</summary>
    public long StepCount { get; private set; }

    /// <summary>Duration of the slowest step.</summary>
    public long LongestMs => _longestMs.Max();

    /// <summary>Creates the directories and the mapped file.</summary>
    public void Prepare()
    {
        _ = ThreadPool.SetMinThreads(2 * Threads, 2 * Threads);

        // Each node has its own inode numbers, so the directories are under different cluster locks.
        for (int directory = 0; directory < Directories; directory++)
            _ = Directory.CreateDirectory(DirectoryOf(directory % roots.Length, directory));
        File.WriteAllBytes(MappedOf(0), new byte[Threads * SlotBytes]);
    }

    /// <summary>Pauses, compares the nodes, runs one burst, and compares them again.</summary>
    /// <exception cref="SoakFailure">A node returned a stale result.</exception>
    public void RunBurst()
    {
        Thread.Sleep(_random.NextInt32(LongestPauseMs));
        Compare();
        (int Thread, Prng Random)[] threads =
            [.. Enumerable.Range(0, Threads).Select(thread => (thread, new Prng(_random.NextUInt64())))];
        try
        {
            _ = Parallel.ForEach(threads, pair => Work(pair.Thread, pair.Random));
        }
        catch (AggregateException failure)
        {
            throw new SoakFailure(failure.Message);
        }

        StepCount += Threads * CallsPerBurst;
        Compare();
    }

    private string DirectoryOf(int node, int directory) => Path.Combine(roots[node], $"d{directory}");

    private string MappedOf(int node) => Path.Combine(roots[node], "mapped");

    private void Work(int thread, Prng random)
    {
        int node = thread % roots.Length;
        using var file = Open(MappedOf(node), FileMode.Open, FileAccess.ReadWrite);
        using var mapping = MemoryMappedFile.CreateFromFile(
            file, null, 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: true);
        using var view = mapping.CreateViewAccessor();
        for (int call = 0; call < CallsPerBurst; call++)
        {
            long start = Stopwatch.GetTimestamp();
            int kind = random.NextInt32(10);
            if (kind == 0)
                view.Write(thread * SlotBytes, ++_stored[thread]);
            else if (kind == 1)
                HandOver(thread, node, random);
            else
                Race(node, kind, random);
            _longestMs[thread] = Math.Max(_longestMs[thread], (long)Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }
    }

    // Only this thread uses the name, so another node must see each change at once.
    private void HandOver(int thread, int node, Prng random)
    {
        int other = (node + 1 + random.NextInt32(roots.Length - 1)) % roots.Length;
        int directory = random.NextInt32(Directories);
        string here = Path.Combine(DirectoryOf(node, directory), $"own{thread}");
        string there = Path.Combine(DirectoryOf(other, directory), $"own{thread}");
        _ = Describe(there);
        if (File.Exists(here) && random.NextInt32(3) == 0)
        {
            File.Delete(here);
        }
        else
        {
            string written = random.NextInt32(2) == 0 ? here : here + ".new";
            Write(written, random);
            if (written != here)
                File.Move(written, here, overwrite: true);
        }

        var (seen, expected) = (Describe(there), Describe(here));
        if (seen != expected)
            throw new SoakFailure($"{there} is \"{seen}\" after {here} became \"{expected}\".");
    }

    private void Race(int node, int kind, Prng random)
    {
        string path = Pick("f");
        try
        {
            switch (kind)
            {
                case 2 or 3:
                    Write(path, random);
                    break;
                case 4:
                    File.Delete(path);
                    break;
                case 5 or 6:
                    File.Move(path, Pick("f"), overwrite: true);
                    break;
                case 7:
                    _ = Directory.CreateDirectory(Pick("s"));
                    Directory.Move(Pick("s"), Pick("s"));
                    break;
                case 8:
                    _ = Directory.GetFileSystemEntries(Path.GetDirectoryName(path)!);
                    Directory.Delete(Pick("s"));
                    break;
                default:
                    _ = Describe(path);
                    break;
            }
        }
        catch (IOException failure) when (failure.HResult != (int)Errno.EIO)
        {
            // Another thread has created or removed the name.
        }

        string Pick(string prefix) =>
            Path.Combine(DirectoryOf(node, random.NextInt32(Directories)), $"{prefix}{random.NextInt32(Names)}");
    }

    private void Compare()
    {
        var views = Enumerable.Range(0, roots.Length).Select(DescribeNode).ToArray();
        for (int node = 0; node < roots.Length; node++)
        {
            if (views[node].Except(views[0]).Concat(views[0].Except(views[node])).ToArray() is [_, ..] differences)
                throw new SoakFailure($"Nodes 0 and {node} disagree:\n{string.Join('\n', differences)}");
            using var file = Open(MappedOf(node), FileMode.Open, FileAccess.Read);
            byte[] bytes = new byte[Threads * SlotBytes];
            file.ReadExactly(bytes);
            if (_stored.Where((count, slot) => BitConverter.ToInt64(bytes, slot * SlotBytes) != count).Any())
                throw new SoakFailure($"Node {node} does not see all stores to the mapped file.");
        }
    }

    // Names first: a listing would refresh their dentries.
    private List<string> DescribeNode(int node)
    {
        var lines = new List<string>();
        for (int directory = 0; directory < Directories; directory++)
        {
            string path = DirectoryOf(node, directory);
            var names = Enumerable.Range(0, Threads).SelectMany(nr => new[] { $"f{nr}", $"s{nr}", $"own{nr}" });
            foreach (string name in names)
                lines.Add($"d{directory}/{name}: {Describe(Path.Combine(path, name))}");
            var listed = Directory.GetFileSystemEntries(path).Select(Path.GetFileName);
            lines.Add($"d{directory}: {string.Join(' ', listed)}");
        }

        return lines;
    }

    private static string Describe(string path)
    {
        if (!File.Exists(path))
            return Directory.Exists(path) ? "a directory" : "missing";
        using var reader = new StreamReader(Open(path, FileMode.Open, FileAccess.Read));
        return reader.ReadToEnd();
    }

    private static void Write(string path, Prng random)
    {
        using var writer = new StreamWriter(Open(path, FileMode.Create, FileAccess.Write));
        writer.Write($"{random.NextUInt64()}{new string('.', random.NextInt32(40))}");
    }

    private static FileStream Open(string path, FileMode mode, FileAccess access) =>
        new(path, mode, access, FileShare.ReadWrite | FileShare.Delete);
}
