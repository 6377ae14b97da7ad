using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Cluster.Shares;

/// <summary>How the table of share modes reaches mounts. Port, implemented by the sessions; calls only queue.</summary>
internal interface IShareServerPort
{
    /// <summary>Answers a mount's request of that id: with the bits that it wanted, or with none.</summary>
    void AnswerShare(ulong rid, ulong requestId, ShareClaim granted);

    /// <summary>Asks a mount to keep only the bits of a file that it uses.</summary>
    void RecallShare(ulong rid, ShareKey key);
}

/// <summary>The leader's half of share modes: which bits of which file each mount may be using.</summary>
/// <remarks>
/// <para>A pure machine; one caller at a time. Mounts keep bits after their files are closed, so the table alone can
/// grant, but never refuse.</para>
/// <para>Invariants, per file:
/// 1. Requests are answered in order of arrival.
/// 2. One is refused only by what a mount has answered to a recall that was sent after the request came.
/// 3. Nothing is granted while a recall is under way, so that its answer cannot undo a grant.</para>
/// </remarks>
internal sealed class ShareServer(IShareServerPort port)
{
    private const int DenialShift = 3;

    private readonly Dictionary<ShareKey, SharedFile> _files = [];
    private bool _isHeld;

    /// <summary>Files that some mount has or wants bits of.</summary>
    public int FileCount => _files.Count;

    /// <summary>Answers nothing from now on: not all mounts have said what they use.</summary>
    public void Hold() => _isHeld = true;

    /// <summary>All mounts have said what they use, or are gone.</summary>
    public void Release()
    {
        _isHeld = false;
        foreach (var (key, file) in _files)
            Process(key, file);
    }

    /// <summary>A mount wants bits besides those that it has.</summary>
    public void OnRequest(ulong rid, ulong requestId, ShareClaim wanted)
    {
        var file = FindOrAdd(wanted.Key);
        file.Requests.Add(new Request(rid, requestId, wanted.Bits));
        Process(wanted.Key, file);
    }

    /// <summary>A mount says by itself which bits it has: of a new file, from an earlier leader, or none.</summary>
    public void OnReport(ulong rid, ShareClaim kept)
    {
        var file = FindOrAdd(kept.Key);
        file.HolderOf(rid).Bits = kept.Bits;
        Process(kept.Key, file);
    }

    /// <summary>A mount answers a recall. Answers that nobody waits for are dropped.</summary>
    public void OnRecalled(ulong rid, ShareClaim used)
    {
        if (!_files.TryGetValue(used.Key, out var file) || file.Find(rid) is not { IsRecalled: true } holder)
            return;
        holder.IsRecalled = false;
        holder.Bits &= used.Bits;
        Process(used.Key, file);
    }

    /// <summary>A mount has left, or is fenced: it has and wants nothing any more.</summary>
    public void Reclaim(ulong rid)
    {
        foreach (var (key, file) in _files)
        {
            _ = file.Holders.RemoveAll(holder => holder.Rid == rid);
            _ = file.Requests.RemoveAll(request => request.Rid == rid);
            Process(key, file);
        }
    }

    private static bool AreInConflict(ShareBits left, ShareBits right) =>
        (((int)left >> DenialShift) & (int)right) != 0 || (((int)right >> DenialShift) & (int)left) != 0;

    private SharedFile FindOrAdd(ShareKey key)
    {
        if (!_files.TryGetValue(key, out var file))
            _files.Add(key, file = new SharedFile());
        return file;
    }

    private void Process(ShareKey key, SharedFile file)
    {
        while (!_isHeld && file.Requests.Count > 0 && !file.Holders.Exists(static holder => holder.IsRecalled))
            Advance(key, file, file.Requests[0]);
        _ = file.Holders.RemoveAll(static holder => holder is { Bits: ShareBits.None, IsRecalled: false });
        if (file.Holders.Count == 0 && file.Requests.Count == 0)
            _ = _files.Remove(key);
    }

    // Answers the oldest request, or asks those who may be in its way.
    private void Advance(ShareKey key, SharedFile file, Request request)
    {
        var others = file.Holders
            .Where(holder => holder.Rid != request.Rid && AreInConflict(holder.Bits, request.Bits)).ToArray();
        if (others.Length > 0 && !request.HasRecalled)
        {
            file.Requests[0] = request with { HasRecalled = true };
            foreach (var holder in others)
            {
                holder.IsRecalled = true;
                port.RecallShare(holder.Rid, key);
            }

            return;
        }

        var granted = others.Length == 0 ? request.Bits : ShareBits.None;
        file.Requests.RemoveAt(0);
        file.HolderOf(request.Rid).Bits |= granted;
        port.AnswerShare(request.Rid, request.Id, new ShareClaim(key, granted));
    }

    private sealed record Request(ulong Rid, ulong Id, ShareBits Bits, bool HasRecalled = false);

    private sealed class Holder(ulong rid)
    {
        public ulong Rid { get; } = rid;

        public ShareBits Bits { get; set; }

        public bool IsRecalled { get; set; }
    }

    private sealed class SharedFile
    {
        public List<Holder> Holders { get; } = [];

        public List<Request> Requests { get; } = [];

        public Holder? Find(ulong rid) => Holders.Find(holder => holder.Rid == rid);

        public Holder HolderOf(ulong rid)
        {
            if (Find(rid) is not { } holder)
                Holders.Add(holder = new Holder(rid));
            return holder;
        }
    }
}
