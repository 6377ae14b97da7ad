using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.FileScripts;

/// <summary>What one writer does to the files of a directory, step by step; follows from a seed alone.</summary>
/// <remarks>So who was killed need not tell what he did, only how far he came. Files are saved as editors do it: a new
/// file beside the old one, a rename over it, and an fsync before, after, both or neither.</remarks>
internal sealed class FileScript(ulong seed)
{
    private const int NameCount = 40;
    private const int MaxWriteBytes = 1 << 17;

    private readonly Prng _prng = new(seed);
    private readonly Queue<FileStep> _next = new();
    private readonly SortedDictionary<string, ImmutableList<Piece>> _files = new(StringComparer.Ordinal);

    /// <summary>Steps done.</summary>
    public long Count { get; private set; }

    /// <summary>What the files hold after these.</summary>
    public IReadOnlyDictionary<string, ImmutableList<Piece>> Files => _files;

    /// <summary>The step that <see cref="Advance"/> will do.</summary>
    public FileStep Peek()
    {
        if (_next.Count == 0)
            Draw();
        return _next.Peek();
    }

    /// <summary>Does the next step, here.</summary>
    public void Advance()
    {
        var step = Peek();
        _ = _next.Dequeue();
        Count++;
        switch (step.Act)
        {
            case FileAct.Create:
                _files[step.Name] = [];
                break;
            case FileAct.Append:
                _files[step.Name] = _files[step.Name].Add(new Piece(step.Seed, step.LengthBytes));
                break;
            case FileAct.Truncate:
                _files[step.Name] = Cut(_files[step.Name], step.LengthBytes);
                break;
            case FileAct.Rename:
                _files[step.NewName] = _files[step.Name];
                _ = _files.Remove(step.Name);
                break;
            case FileAct.Delete:
                _ = _files.Remove(step.Name);
                break;
        }
    }

    private static ImmutableList<Piece> Cut(ImmutableList<Piece> pieces, int lengthBytes)
    {
        var left = ImmutableList<Piece>.Empty;
        foreach (var piece in pieces)
        {
            if (lengthBytes == 0)
                break;
            int taken = Math.Min(piece.LengthBytes, lengthBytes);
            left = left.Add(piece with { LengthBytes = taken });
            lengthBytes -= taken;
        }

        return left;
    }

    private void Draw()
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"file{_prng.NextInt32(NameCount)}");
        bool isThere = _files.ContainsKey(name);
        int choice = _prng.NextInt32(100);
        if (!isThere || choice < 40)
            Save(name, isThere ? name + "~" : name);
        else if (choice < 65)
            Append(name);
        else if (choice < 75)
            _next.Enqueue(new FileStep(FileAct.Truncate, name, LengthBytes: _prng.NextInt32(1 + LengthOf(name))));
        else if (choice < 85)
            _next.Enqueue(new FileStep(FileAct.Delete, name));
        else
            _next.Enqueue(new FileStep(FileAct.Rename, name, $"file{_prng.NextInt32(NameCount)}x"));
        if (choice is < 75 or >= 85)
            MaySync(_next.Last() is { NewName.Length: > 0 } last ? last.NewName : name);
    }

    private void Save(string name, string written)
    {
        _next.Enqueue(new FileStep(FileAct.Create, written));
        for (int i = _prng.NextInt32(3); i >= 0; i--)
            Append(written);
        if (written == name)
            return;
        MaySync(written);
        _next.Enqueue(new FileStep(FileAct.Rename, written, name));
    }

    private void Append(string name) => _next.Enqueue(new FileStep(
        FileAct.Append,
        name,
        LengthBytes: 1 + _prng.NextInt32(MaxWriteBytes >> _prng.NextInt32(12)),
        Seed: _prng.NextUInt64()));

    private void MaySync(string name)
    {
        if (_prng.NextInt32(2) == 0)
            _next.Enqueue(new FileStep(FileAct.Sync, name));
    }

    private int LengthOf(string name) => _files[name].Sum(piece => piece.LengthBytes);

    /// <summary>Bytes that were written at once, or what a truncation left of them.</summary>
    /// <param name="Seed">Contents, from their beginning.</param>
    /// <param name="LengthBytes">How many.</param>
    internal readonly record struct Piece(ulong Seed, int LengthBytes);
}
