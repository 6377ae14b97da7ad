using System;
using System.Threading;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Quorum;

/// <summary>The quorum slots as a node has last read them from the superblock. Thread-safe.</summary>
internal sealed class KnownSlots(SuperBlock first)
{
    private readonly Lock _mutex = new();
    private volatile SlotConfiguration _current = new(first.QuorumConfig);

    /// <summary>The slots. Each change replaces the object.</summary>
    public SlotConfiguration Current => _current;

    /// <summary>Called with each new version, just before it becomes current. Must not block.</summary>
    public Action<SlotConfiguration> Changing { get; set; } = static _ => { };

    /// <summary>Takes the slots of a superblock.</summary>
    /// <param name="before">What was current when its read began.</param>
    /// <param name="super">The superblock.</param>
    public void Learn(SlotConfiguration before, in SuperBlock super)
    {
        lock (_mutex)
        {
            // A read may be overtaken. But the version really goes back if a disk loses a commit that was not durable.
            if (_current.IsIn(super) || (before != _current && super.QuorumConfig.Version <= _current.Version))
                return;
            var next = new SlotConfiguration(super.QuorumConfig);
            Changing(next);
            _current = next;
        }
    }
}
