using System;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Testing.FileScripts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Live;

/// <summary>Trees in one directory, which any node unpacks, renames, reads and removes, and what must be true of them.
/// </summary>
/// <remarks>A step counts once its node has synced it. One whose node failed may have happened or not: a tree that was
/// being renamed has exactly one of both names, and what was being unpacked or removed is rubbish.</remarks>
internal sealed class LiveTrees
{
    /// <summary>Name of the directory.</summary>
    public const string Folder = "trees";

    private const int Kinds = 8;
    private const int Files = 30;
    private const int MostTrees = 40;

    private readonly ConcurrentQueue<Tree> _trees = new();
    private readonly Programs _programs = new();
    private readonly string[][] _digests = new string[Kinds][];
    private readonly string _samples;
    private int _countNames;
    private int _countSteps;

    /// <summary>Makes the archives that are unpacked.</summary>
    public LiveTrees(string place)
    {
        _samples = Path.Combine(place, "samples");
        for (int kind = 0; kind < Kinds; kind++)
        {
            for (int file = 0; file < Files; file++)
            {
                string path = PathOf($"{_samples}/{kind}", file);
                _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                File.WriteAllBytes(path, ContentsOf(kind, file));
            }

            _ = _programs.Run("tar", "-C", $"{_samples}/{kind}", "-cf", $"{_samples}/{kind}.tar", ".");
            _digests[kind] = DigestsOf($"{_samples}/{kind}");
        }
    }

    /// <summary>Steps that count.</summary>
    public int CountSteps => _countSteps;

    /// <summary>Starts doing steps on a host, whenever it has a mount.</summary>
    public Step Load(ILiveHost host, Prng prng, Func<bool> isEnding) => new(() =>
    {
        while (!isEnding())
        {
            if (!TryStep(host, prng))
                Thread.Sleep(200);
        }
    });

    /// <summary>Does one step on a machine, if it has a mount.</summary>
    /// <exception cref="SoakFailure">Something is wrong, or failed without a reason.</exception>
    public bool TryStep(ILiveHost machine, Prng prng)
    {
        using var use = machine.Use.EnterScope();
        if (machine.Life is not { } life)
            return false;
        string top = Path.Combine(machine.Root, Folder);
        var tree = prng.NextInt32(MostTrees) < _trees.Count + (MostTrees / 2) && _trees.TryDequeue(out var taken)
            ? taken
            : null;
        try
        {
            var done = Step(top, ref tree, prng);
            _ = _programs.Run("sync", top);
            if (machine.Life != life)
                return false;
            tree = done;
            _ = Interlocked.Increment(ref _countSteps);
            return true;
        }
        catch (Exception exception) when (exception is IOException or ProgramFailure)
        {
            if (!machine.MayFail(life))
                throw new SoakFailure($"On {machine.Name}, to which nothing was done: {exception.Message}");
            return false;
        }
        finally
        {
            if (tree is not null)
                _trees.Enqueue(tree);
        }
    }

    /// <summary>Compares everything, while nobody works.</summary>
    public void CompareAll(ILiveHost machine)
    {
        string top = Path.Combine(machine.Root, Folder);
        var known = _trees.Select(tree => tree.Kind is null ? tree.Names[0] : Compare(top, tree));
        if (NamesIn(top).Except(known).FirstOrDefault() is { } back)
            throw new SoakFailure($"{back} was removed or renamed, and is there again on {machine.Name}.");
    }

    private static string PathOf(string tree, int file) => $"{tree}/d{file % 3}/f{file}";

    private static string[] NamesIn(string top) =>
        [.. Directory.GetFileSystemEntries(top).Select(static path => Path.GetFileName(path))];

    private static byte[] ContentsOf(int kind, int file)
    {
        byte[] bytes = new byte[(file * file * 97) + kind];
        Pattern.Fill(bytes, (ulong)((kind * Files) + file) << 32, 0);
        return bytes;
    }

    // Another program opens the files. A child of this one would close them when it starts, and wait for their node.
    private string[] DigestsOf(string tree) =>
    [
        .. _programs.Run("cksum", [.. Enumerable.Range(0, Files).Select(file => PathOf(tree, file))])
            .Split('\n').Select(static line => line.Split('/')[0]),
    ];

    // Returns the name that it has.
    private string Compare(string top, Tree tree)
    {
        if (NamesIn(top).Intersect(tree.Names).ToArray() is not [var name])
            throw new SoakFailure($"Not exactly one of {string.Join(", ", tree.Names)} is there.");
        string[] digests = DigestsOf($"{top}/{name}");
        for (int file = 0; file < Files; file++)
        {
            if (digests[file] != _digests[tree.Kind!.Value][file])
                throw new SoakFailure($"{PathOf($"{top}/{name}", file)} has other contents than it was given.");
        }

        return name;
    }

    // Returns what the tree is once the step counts; the argument becomes what it is until then.
    private Tree? Step(string top, ref Tree? tree, Prng prng)
    {
        string next = $"tree{Interlocked.Increment(ref _countNames)}";
        if (tree is null)
        {
            int kind = prng.NextInt32(Kinds);
            tree = new Tree(null, [next]);
            _ = _programs.Run("tar", "-C", top, $"--one-top-level={next}", "-xf", $"{_samples}/{kind}.tar");
            return tree with { Kind = kind };
        }

        string name = tree.Kind is null ? tree.Names[0] : Compare(top, tree);
        if (tree.Kind is null || prng.NextInt32(4) == 0)
        {
            tree = new Tree(null, [name]);
            _ = _programs.Run("rm", "-rf", $"{top}/{name}");
            return null;
        }

        tree = tree with { Names = [.. tree.Names, next] };
        _ = _programs.Run("mv", "-T", $"{top}/{name}", $"{top}/{next}");
        return tree with { Names = [next] };
    }

    /// <param name="Kind">Archive that it must be equal to; null: it is rubbish.</param>
    /// <param name="Names">It has one of them.</param>
    private sealed record Tree(int? Kind, string[] Names);
}
