using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Testing.Syscalls;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Posix;

/// <summary>Chooses system calls and their arguments from a seed.</summary>
/// <remarks>The only differences that it avoids are those in docs/reference/posix-compatibility.md and those that POSIX
/// leaves open; each has
/// a comment.</remarks>
internal sealed unsafe partial class RandomCalls
{
    private const int Page = 4096;

    // Times that the test sets are earlier than this; those of the clock are later.
    private const int SetTimesEnd = 1_000_000;

    private readonly Comparison _comparison;
    private readonly Prng _prng;
    private readonly Action[] _choices;
    private readonly byte[] _noise = GC.AllocateArray<byte>(2 * Side.BufferBytes, pinned: true);
    private readonly OpenFlags[] _flags = new OpenFlags[Side.Nodes * Side.FilesPerNode];

    // Linux 6.1 cannot map a file that was opened with O_APPEND (docs/reference/linux-kernels.md).
    private readonly bool[] _isMappable = new bool[Side.Nodes * Side.FilesPerNode];
    private readonly bool _mapsAppendFiles;

    // Inodes of ext4 that were changed through a mapping.
    private readonly HashSet<(ulong, long, uint)> _stored = [];
    private int _node;

    /// <summary>Prepares the calls of a seed.</summary>
    public RandomCalls(Comparison comparison, ulong seed, bool mapsAppendFiles)
    {
        _mapsAppendFiles = mapsAppendFiles;
        _comparison = comparison;
        _prng = new Prng(seed);
        for (int i = 0; i < _noise.Length; i++)
            _noise[i] = (byte)(1 + _prng.NextInt32(byte.MaxValue));
        (int Weight, Action Make)[] calls =
        [
            (5, Open), (1, OpenUnnamed), (2, OpenDirectory), (3, Create), (4, Remove), (4, Rename), (2, Link),
            (4, StatPath), (1, ReadLink), (2, List), (2, Locate), (2, ChangeAttributes), (4, UseXattr),
            (12, OnFile(Read)), (12, OnFile(Write)), (6, OnFile(Seek)), (2, OnFile(SeekExtent)),
            (4, OnFile(Truncate)), (2, OnFile(Allocate)), (1, OnFile(Sync)), (3, OnFile(StatFile)),
            (6, OnFile(Splice)), (3, OnFile(Copy)), (3, OnFile(CountReadable)), (6, OnFile(UseMapping)),
            (1, OnFile(ToggleAppend)),
        ];
        _choices = [.. calls.SelectMany(static call => Enumerable.Repeat(call.Make, call.Weight))];
    }

    private Side Expected => _comparison.Expected;

    /// <summary>Makes the next call, or a few that belong together.</summary>
    public void MakeNext()
    {
        // Most of the time goes into lock handoffs, so a node makes several calls in a row.
        if (OneIn(10))
            _node = _prng.NextInt32(Side.Nodes);
        Pick(_choices)();
    }

    private Reply Run(string text, Func<Side, Reply> call) => _comparison.Run(_node, text, call);

    private bool OneIn(int count) => _prng.NextInt32(count) == 0;

    private T Pick<T>(params ReadOnlySpan<T> values) => values[_prng.NextInt32(values.Length)];

    private int PickFile() => (_node * Side.FilesPerNode) + _prng.NextInt32(Side.FilesPerNode);

    private Action OnFile(Action<int> make) => () =>
    {
        int file = PickFile();
        if (Expected.Files[file] < 0)
            OpenInto(file);
        else
            make(file);
    };

    private Status StatusOf(int file)
    {
        _ = Status.Get(Expected.Files[file], "", out var status);
        return status;
    }

    // Directories have sizes of their own on each filesystem. When a store to a mapping changes mtime is unspecified.
    private void Stat(string text, Func<Side, int> descriptor, string path)
    {
        _ = Status.Get(descriptor(Expected), path, out var reference);
        bool hasTime = !_stored.Contains(reference.Identity);
        _ = Run(text, side =>
        {
            var reply = Status.Get(descriptor(side), path, out var status);
            string time = hasTime && status.MtimeSec < SetTimesEnd ? $"{status.MtimeSec}" : "now";
            return !reply.IsOk ? reply : reply with
            {
                Ino = status.Ino,
                Text = $"mode {Convert.ToString(status.Mode, 8)} links {status.Links} owner {status.Uid}:{status.Gid} "
                    + $"size {(status.IsDirectory ? 0 : status.Size)} mtime {time}",
            };
        });
    }
}
