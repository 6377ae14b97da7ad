using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>How a <see cref="FileMachine"/> reaches its file.</summary>
public enum Reach
{
    /// <summary>By reading, writing and mapping through the cache.</summary>
    Cached,

    /// <summary>Around the cache, in whole blocks.</summary>
    Direct,
}

/// <summary>
/// Does random things to one file and to an array of bytes, which must always agree. All offsets and lengths are drawn
/// so that ends of blocks and of the file are met often.
/// </summary>
internal sealed unsafe class FileMachine : IDisposable
{
    private const int BlockBytes = 4096, LastOperations = 25;

    private readonly Folder _folder;
    private readonly RandomRun _run;
    private readonly Random _random;
    private readonly Reach _reach;
    private readonly int _maxBytes;
    private readonly (string Name, Func<string?> Do)[] _operations;
    private readonly Queue<string> _last = new();
    private readonly byte[] _model;
    private readonly byte* _buffer;
    private OpenFile _file;
    private int _size;

    public FileMachine(Folder folder, RandomRun run, Reach reach, int maxBytes, Traits traits)
    {
        (_folder, _run, _random, _reach, _maxBytes) = (folder, run, run.Draw(), reach, maxBytes);
        _model = new byte[maxBytes];
        _buffer = (byte*)NativeMemory.AlignedAlloc((nuint)maxBytes, BlockBytes);
        _file = Open(O_CREAT);
        var operations = new List<(string, Func<string?>)>
        {
            ("read", Read), ("read", Read), ("read", Read), ("write", Write), ("write", Write), ("write", Write),
            ("truncate", Truncate), ("allocate", () => Allocate(Allocation.Extend)),
            ("allocate behind the end", () => Allocate(Allocation.KeepSize)), ("open again", OpenAgain),
            ("sync", Sync), ("drop cache", DropCache), ("copy", Copy), ("punch", () => Clear(Allocation.PunchHole)),
        };
        if (reach == Reach.Cached)
            operations.AddRange([("read mapping", ReadMapping), ("write mapping", WriteMapping), ("append", Append)]);
        if (traits.ZeroRange == Errno.OK)
            operations.Add(("zero", () => Clear(Allocation.ZeroRange | Allocation.KeepSize)));
        _operations = [.. operations];
    }

    private Span<byte> Buffer => new(_buffer, _maxBytes);

    public void Dispose()
    {
        _file.Dispose();
        NativeMemory.AlignedFree(_buffer);
    }

    /// <summary>Does all operations of the run, and looks at the whole file now and then and at the end.</summary>
    public void Run()
    {
        for (int i = 1; i <= _run.Operations; i++)
        {
            (string name, Func<string?> operation) = _operations[_random.Next(_operations.Length)];
            _last.Enqueue($"{i} {name}");
            if (_last.Count > LastOperations)
                _last.Dequeue();
            string? difference = operation();
            if (difference is null && (i % 1000 == 0 || i == _run.Operations))
                difference = CompareAll();
            if (difference is not null)
                Assert.Fail($"{_run}: {difference}\nThe last operations:\n  {string.Join("\n  ", _last)}");
        }
    }

    private OpenFile Open(OpenFlags flags)
        => _folder.Open("file", O_RDWR | flags | (_reach == Reach.Direct ? O_DIRECT : 0));

    /// <summary>A range, often up to or from the end of a block or the file.</summary>
    private (int Start, int Count) Range(int limit)
    {
        if (limit == 0)
            return (0, 0);
        int start = Align(_random.Next(limit));
        int end = start + Math.Min(limit - start, 1 + _random.Next(_random.Next(4) == 0 ? _maxBytes : 20_000));
        if (_random.Next(4) == 0)
            end = Math.Max(start, Math.Min(limit, end / BlockBytes * BlockBytes));
        if (_random.Next(8) == 0 && _size > start)
            end = Math.Min(limit, _size);
        if (_reach == Reach.Direct)
            end = Math.Min(_maxBytes, (end + BlockBytes - 1) / BlockBytes * BlockBytes);
        Note($"{start}..{end}");
        return (start, end - start);
    }

    private int Align(int offset)
        => _reach == Reach.Direct || _random.Next(4) == 0 ? offset / BlockBytes * BlockBytes : offset;

    /// <summary>Adds to the last line of the list that a failure prints.</summary>
    private void Note(string text)
    {
        string[] last = [.. _last];
        last[^1] += " " + text;
        _last.Clear();
        foreach (string line in last)
            _last.Enqueue(line);
    }

    private string? Compare(int start, ReadOnlySpan<byte> found)
    {
        int equal = _model.AsSpan(start, found.Length).CommonPrefixLength(found);
        return equal == found.Length
            ? null
            : $"byte {start + equal} is {found[equal]}, should be {_model[start + equal]} (size {_size})";
    }

    private string? Expect(Result result, long expected, string what)
        => result.Error != Errno.OK ? $"{what}: {result.Error}"
            : result.Value != expected ? $"{what} returned {result.Value}, should be {expected} (size {_size})" : null;

    private string? CompareAll()
    {
        long size = _file.Stat().Size;
        if (size != _size)
            return $"the size is {size}, should be {_size}";
        Span<byte> all = Buffer[..((_size + BlockBytes - 1) / BlockBytes * BlockBytes)];
        return Expect(_file.ReadAt(0, all), _size, "reading all") ?? Compare(0, all[.._size]);
    }

    private string? Read()
    {
        (int start, int count) = Range(_maxBytes);
        int expected = Math.Clamp(_size - start, 0, count);
        return Expect(_file.ReadAt(start, Buffer[..count]), expected, "read") ?? Compare(start, Buffer[..expected]);
    }

    private string? Write()
    {
        (int start, int count) = Range(_maxBytes);
        _random.NextBytes(Buffer[..count]);
        Buffer[..count].CopyTo(_model.AsSpan(start));
        if (count > 0)
            _size = Math.Max(_size, start + count);
        return Expect(_file.WriteAt(start, Buffer[..count]), count, "write");
    }

    private string? Append()
    {
        int count = Math.Min(_random.Next(5000), _maxBytes - _size);
        Note($"{count} at {_size}");
        _random.NextBytes(Buffer[..count]);
        Buffer[..count].CopyTo(_model.AsSpan(_size));
        _size += count;
        using OpenFile appending = Open(O_APPEND);
        return Expect(appending.Write(Buffer[..count]), count, "append");
    }

    private string? Truncate()
    {
        int size = _random.Next(8) == 0 ? 0 : Math.Min(Align(_random.Next(_maxBytes)), _maxBytes);
        Note($"{_size} to {size}");
        if (size < _size)
            _model.AsSpan(size, _size - size).Clear();
        _size = size;
        return Expect(_random.Next(2) == 0 ? _file.Truncate(size) : _folder.Truncate("file", size), 0, "truncate");
    }

    private string? Allocate(Allocation mode)
    {
        (int start, int count) = Range(_maxBytes);
        if (count == 0)
            return null;
        if (mode == Allocation.Extend)
            _size = Math.Max(_size, start + count);
        return Expect(_file.Fallocate(mode, start, count), 0, "fallocate");
    }

    private string? Clear(Allocation mode)
    {
        (int start, int count) = Range(_maxBytes);
        if (count == 0)
            return null;
        _model.AsSpan(start, count).Clear();
        return Expect(_file.Fallocate(mode, start, count), 0, "fallocate");
    }

    private string? ReadMapping()
    {
        (int start, int count) = Range(_size);
        if (count == 0)
            return null;
        using Mapping mapping = Mapping.Of(_file, _size, isWritable: false);
        return Expect(mapping.Read(start, Buffer[..count]), count, "read") ?? Compare(start, Buffer[..count]);
    }

    private string? WriteMapping()
    {
        (int start, int count) = Range(_size);
        if (count == 0)
            return null;
        _random.NextBytes(Buffer[..count]);
        Buffer[..count].CopyTo(_model.AsSpan(start));
        using Mapping mapping = Mapping.Of(_file, _size);
        string? difference = Expect(mapping.Write(start, Buffer[..count]), count, "write");
        return difference ?? (_random.Next(2) == 0 ? Expect(mapping.Sync(), 0, "msync") : null);
    }

    private string? Copy()
    {
        (int start, int count) = Range(_size);
        int target = Align(_random.Next(_maxBytes));
        count = Math.Min(Math.Min(count, _size - start), _maxBytes - target);
        if (count <= 0 || Math.Abs(target - start) < count)
            return null;
        Note($"{count} to {target}");
        long from = start, to = target;
        while (from < start + count)
        {
            var copied = Result.Of(Libc.CopyFileRange(
                _file.Number, &from, _file.Number, &to, (nuint)(start + count - from), 0));
            if (copied.Error != Errno.OK || copied.Value == 0)
                return $"copy_file_range: {copied}";
        }

        _model.AsSpan(start, count).CopyTo(_model.AsSpan(target));
        _size = Math.Max(_size, target + count);
        return null;
    }

    private string? OpenAgain()
    {
        _file.Dispose();
        _file = Open(0);
        return null;
    }

    private string? Sync() => Expect(_random.Next(2) == 0 ? _file.Sync() : _file.SyncContents(), 0, "sync");

    private string? DropCache()
    {
        _file.DropCache();
        return null;
    }
}
