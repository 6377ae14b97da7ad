using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Posix;

/// <summary>Makes each call on ext4 and on the volume, and throws when the results differ.</summary>
/// <param name="expected">Descriptors on ext4.</param>
/// <param name="actual">Descriptors on the volume.</param>
internal sealed class Comparison(Side expected, Side actual)
{
    private const int ShownCalls = 60;

    private readonly Queue<(long Number, int Node, string Call, Reply Reply)> _history = new();
    private readonly SortedDictionary<string, (long Succeeded, long Made)> _counts = new(StringComparer.Ordinal);

    // From inode numbers of the volume, which are never reused, to those of ext4.
    private readonly Dictionary<ulong, ulong> _inodes = [];

    /// <summary>Descriptors on ext4. Only these may be used to choose arguments: any other call on the volume could
    /// refresh a stale cache and hide a bug.</summary>
    public Side Expected { get; } = expected;

    /// <summary>Calls so far.</summary>
    public long CallCount { get; private set; }

    /// <summary>Makes a call on both sides, and returns its result.</summary>
    /// <param name="node">The mount that it is made on.</param>
    /// <param name="text">The call as "name(arguments)".</param>
    /// <param name="call">Makes it.</param>
    /// <exception cref="SoakFailure">The results differ.</exception>
    public unsafe Reply Run(int node, string text, Func<Side, Reply> call)
    {
        var wanted = call(Expected);
        if (_history.Count == ShownCalls)
            _ = _history.Dequeue();
        _history.Enqueue((++CallCount, node, text, wanted));
        var got = call(actual);
        if (wanted with { Ino = 0 } != got with { Ino = 0 })
            throw Fail($"ext4: {wanted}; ScoutFs: {got}");
        int same = new Span<byte>(Expected.Buffer, wanted.Bytes)
            .CommonPrefixLength(new Span<byte>(actual.Buffer, got.Bytes));
        if (same < wanted.Bytes)
            throw Fail($"byte {same} is {Expected.Buffer[same]} on ext4 and {actual.Buffer[same]} on ScoutFs");
        if (got.Ino != 0 && !_inodes.TryAdd(got.Ino, wanted.Ino) && _inodes[got.Ino] != wanted.Ino)
            throw Fail($"inode {got.Ino} stood for inode {_inodes[got.Ino]} of ext4, and now for {wanted.Ino}");
        string name = text[..text.IndexOf('(', StringComparison.Ordinal)];
        var (succeeded, made) = _counts.GetValueOrDefault(name);
        _counts[name] = (succeeded + (wanted.IsOk ? 1 : 0), made + 1);
        return wanted;
    }

    /// <summary>How often each call succeeded and was made.</summary>
    public string Summarize() => string.Join(
        '\n',
        _counts.Select(static count => $"{count.Key} {count.Value.Succeeded}/{count.Value.Made}")
            .Chunk(5).Select(static line => "  " + string.Join(", ", line)));

    private SoakFailure Fail(string difference) => new(
        string.Concat(_history.Select(static past => $"{past.Number} node {past.Node}: {past.Call} = {past.Reply}\n"))
        + $"Call {CallCount} differs: {difference}");
}
