using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>Two views of a shared device, where the second user flushes on behalf of the first.</summary>
/// <remarks>
/// <para>Used by a mount (first) and the leader in the same process (second). The mount's writes take effect only when
/// the leader commits a reference to them, and the leader must flush its own blocks anyway. A flush by the first user
/// returns immediately and only declares that its writes since the previous flush are complete.</para>
/// <para>If a failed flush loses those writes, or <see cref="Others"/> fails, the second user's flushes fail, including
/// retries, until the first user has rewritten everything and flushed again. The second user must report its errors to
/// the first.</para>
/// </remarks>
public sealed class SharedFlushPair
{
    private readonly SharedDevice _device;
    private volatile Task<FsError> _writes = Task.FromResult(FsError.None);
    private volatile Task<FsError> _others = Task.FromResult(FsError.None);

    /// <summary>Made by <see cref="SharedDevice.OpenPair"/>.</summary>
    internal SharedFlushPair(SharedDevice device) => _device = device;

    /// <summary>The view whose flushes are deferred to the second user.</summary>
    public IBlockDevice First { get; internal set; } = null!;

    /// <summary>The view that flushes for both users.</summary>
    public IBlockDevice Second { get; internal set; } = null!;

    /// <summary>Completes when the first user has written and flushed the blocks that it has told the second about. The
    /// second user's reads and flushes start after it, and its flushes fail while it has an error.</summary>
    public Task<FsError> Writes
    {
        get => _writes;
        set => _writes = value;
    }

    /// <summary>Completes when the first user's writes to other devices are durable. The second user's flushes wait for
    /// it.</summary>
    public Task<FsError> Others
    {
        get => _others;
        set => _others = value;
    }

    /// <summary>Whether <see cref="Others"/> has completed without an error.</summary>
    public bool AreOthersDurable => _others is { IsCompletedSuccessfully: true, Result: FsError.None };

    /// <summary>The first user's write state. It and <c>State</c> are guarded by the shared device's lock.</summary>
    internal SharedDevice.User FirstUser { get; } = new();

    /// <summary>The state of the first user's latest flush.</summary>
    internal PairState State { get; set; }

    /// <summary>The number of calls to <see cref="EndCommit"/>. Guarded by the shared device's lock.</summary>
    internal long CommitCount { get; set; }

    /// <summary>Declares that the second user has committed the first user's blocks, whose writes have all ended.
    /// </summary>
    /// <remarks>A retry may have rewritten blocks that were already durable. Losing those writes is harmless, and the
    /// first user cannot repeat them, so later flushes must not wait for that.</remarks>
    public void EndCommit() => _device.EndCommit(this);
}

/// <summary>The state of the latest flush by the first user of a <see cref="SharedFlushPair"/>.</summary>
internal enum PairState
{
    /// <summary>The second user has flushed the writes.</summary>
    Flushed,

    /// <summary>The flush is deferred to the second user.</summary>
    Deferred,

    /// <summary>A failed flush may have lost the writes.</summary>
    Lost,
}
