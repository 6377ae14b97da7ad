using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>A shared device as two users see it, of whom the second flushes for the first.</summary>
/// <remarks>
/// <para>For a mount and the leader in its process: what the mount writes counts once the leader has committed that it
/// is there, and the leader has to flush for its own blocks. A flush of the first takes no time; it says that all that
/// was written since the last is complete.</para>
/// <para>When a failed flush has lost that, or <see cref="Others"/> fail, so do the flushes of the second, also when
/// they are repeated, until the first has written everything again and flushed. The second has to tell the first of its
/// errors.</para>
/// </remarks>
public sealed class SharedFlushPair
{
    private volatile Task<FsError> _others = Task.FromResult(FsError.None);

    /// <summary>Made by <see cref="SharedDevice.OpenPair"/>.</summary>
    internal SharedFlushPair()
    {
    }

    /// <summary>The device for whoever leaves its flushes to the other.</summary>
    public IBlockDevice First { get; internal set; } = null!;

    /// <summary>The device for whoever flushes for both.</summary>
    public IBlockDevice Second { get; internal set; } = null!;

    /// <summary>Writes of the first to other devices: flushes of the second end after they are durable.</summary>
    public Task<FsError> Others
    {
        get => _others;
        set => _others = value;
    }

    /// <summary>Whether <see cref="Others"/> are.</summary>
    public bool AreOthersDurable => _others is { IsCompletedSuccessfully: true, Result: FsError.None };

    /// <summary>What the first writes; guarded by the shared device, as the state is.</summary>
    internal SharedDevice.User FirstUser { get; } = new();

    /// <summary>What became of the last flush of the first.</summary>
    internal PairState State { get; set; }
}

/// <summary>What became of the last flush of the first user of a <see cref="SharedFlushPair"/>.</summary>
internal enum PairState
{
    /// <summary>The second has flushed for it.</summary>
    Flushed,

    /// <summary>The second will.</summary>
    Left,

    /// <summary>What had been written is lost.</summary>
    Lost,
}
