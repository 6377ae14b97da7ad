using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Leader;

/// <summary>Sends open inode map messages to mounts. Implemented by the sessions; calls only enqueue.</summary>
public interface IOpenMapPort
{
    /// <summary>Asks a mount which inodes of a group it has open. Does nothing if it has no session.</summary>
    void QueryOpenInodes(ulong rid, in WireOpenInoArgs args);

    /// <summary>Responds to a mount's request.</summary>
    void ReplyOpenInodes(ulong rid, ulong requestId, in WireOpenInoMap map);
}

/// <summary>Finds the inodes of a group that other mounts have open: queries them all and ORs the bitmaps.</summary>
/// <remarks>
/// Deterministic state machine; not thread-safe. A request completes when every mount that was a member at its start
/// has responded or been removed. Only removal ends the wait for a failed mount; there is no timeout.
/// </remarks>
public sealed class OpenMapService
{
    private readonly IOpenMapPort _port;

    // Sorted, so that messages go out in the same order in every run.
    private readonly SortedSet<ulong> _members = [];
    private readonly SortedDictionary<ulong, Search> _searches = [];
    private readonly Queue<(ulong Rid, ulong RequestId, ulong Group)> _held = new();
    private ulong _lastSearch;

    /// <summary>Creates the service of a leader without mounts.</summary>
    public OpenMapService(IOpenMapPort port)
    {
        _port = port;
    }

    /// <summary>True while requests are deferred until all mounts of the previous leader have greeted.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>Number of requests that are waiting for mounts.</summary>
    public int SearchCount => _searches.Count;

    /// <summary>Defers new requests, because not all mounts are known yet.</summary>
    public void Hold() => IsHeld = true;

    /// <summary>Starts the deferred requests once all mounts are known.</summary>
    public void Release()
    {
        IsHeld = false;
        while (_held.TryDequeue(out var held))
            Start(held.Rid, held.RequestId, held.Group);
    }

    /// <summary>Adds a mount. Idempotent.</summary>
    public void Add(ulong rid) => _members.Add(rid);

    /// <summary>Removes a mount, if present: stops waiting for it and drops its own requests.</summary>
    public void Remove(ulong rid)
    {
        _members.Remove(rid);
        var ended = new List<ulong>();
        foreach (var (id, search) in _searches)
        {
            if (search.Rid == rid || (search.Waiting.Remove(rid) && search.Waiting.Count == 0))
                ended.Add(id);
        }

        foreach (ulong id in ended)
        {
            _searches.Remove(id, out var search);
            if (search!.Rid != rid)
                _port.ReplyOpenInodes(search.Rid, search.RequestId, search.Map);
        }

        for (int left = _held.Count; left > 0; left--)
        {
            var held = _held.Dequeue();
            if (held.Rid != rid)
                _held.Enqueue(held);
        }
    }

    /// <summary>Handles a request from a mount.</summary>
    /// <param name="rid">The requesting mount, which is not queried.</param>
    /// <param name="requestId">ID of its request.</param>
    /// <param name="group">Inode number divided by 1024.</param>
    public void Request(ulong rid, ulong requestId, ulong group)
    {
        if (IsHeld)
            _held.Enqueue((rid, requestId, group));
        else
            Start(rid, requestId, group);
    }

    /// <summary>Handles a response from a mount; drops unexpected responses.</summary>
    public void OnReply(ulong rid, in WireOpenInoMap answer)
    {
        if (!_searches.TryGetValue(answer.Args.RequestId, out var search) || !search.Waiting.Remove(rid))
            return;
        Span<byte> bits = search.Map.Bits;
        ReadOnlySpan<byte> more = answer.Bits;
        for (int i = 0; i < bits.Length; i++)
            bits[i] |= more[i];
        if (search.Waiting.Count > 0)
            return;
        _searches.Remove(answer.Args.RequestId);
        _port.ReplyOpenInodes(search.Rid, search.RequestId, search.Map);
    }

    private void Start(ulong rid, ulong requestId, ulong group)
    {
        var search = new Search(rid, requestId) { Map = { Args = { Group = group } } };
        search.Waiting.UnionWith([.. _members]);
        search.Waiting.Remove(rid);
        if (search.Waiting.Count == 0)
        {
            _port.ReplyOpenInodes(rid, requestId, search.Map);
            return;
        }

        var args = new WireOpenInoArgs { Group = group, RequestId = ++_lastSearch };
        _searches.Add(_lastSearch, search);
        foreach (ulong member in _members)
        {
            if (member != rid)
                _port.QueryOpenInodes(member, args);
        }
    }

    private sealed class Search(ulong rid, ulong requestId)
    {
        public WireOpenInoMap Map;

        public ulong Rid { get; } = rid;

        public ulong RequestId { get; } = requestId;

        public HashSet<ulong> Waiting { get; } = [];
    }
}
