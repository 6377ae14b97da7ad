using System.Collections.Generic;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Tests.Fuse.Dentries;

/// <summary>A model of what Linux keeps for a FUSE directory: attributes, dentries and the inode lock.</summary>
internal sealed class ModelDirectory
{
    private readonly Queue<(bool IsExclusive, TaskCompletionSource Granted)> _waiters = new();

    // The number of sharers, or -1 for an exclusive holder.
    private int _holderCount;

    /// <summary>The hashed dentries.</summary>
    public Dictionary<byte, ModelDentry> Dentries { get; } = [];

    /// <summary>Names with a lookup in flight, which other lookups wait for.</summary>
    public HashSet<byte> InLookup { get; } = [];

    /// <summary>The attributes are valid until then.</summary>
    public long AttributesUntilMs { get; set; }

    /// <summary>Raised by each invalidation; the kernel does not cache a reply to an older request.</summary>
    public long AttributeVersion { get; set; }

    /// <summary>Takes the inode lock, in the order of arrival.</summary>
    public Task LockAsync(bool isExclusive)
    {
        var granted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiters.Enqueue((isExclusive, granted));
        Grant();
        return granted.Task;
    }

    /// <summary>Releases the inode lock.</summary>
    public void Unlock()
    {
        _holderCount = _holderCount < 0 ? 0 : _holderCount - 1;
        Grant();
    }

    /// <summary>Removes a dentry from the hash, if it is still there.</summary>
    public void Unhash(byte name, ModelDentry dentry)
    {
        if (Dentries.GetValueOrDefault(name) == dentry)
            _ = Dentries.Remove(name);
    }

    private void Grant()
    {
        while (_waiters.TryPeek(out var next) && (next.IsExclusive ? _holderCount == 0 : _holderCount >= 0))
        {
            _holderCount = next.IsExclusive ? -1 : _holderCount + 1;
            _waiters.Dequeue().Granted.SetResult();
        }
    }
}

/// <summary>A dentry of the model.</summary>
internal sealed class ModelDentry
{
    /// <summary>Its inode; 0 if it is negative.</summary>
    public ulong Ino { get; set; }

    /// <summary>It is used without a request until then.</summary>
    public long UntilMs { get; set; }

    /// <summary>The serial number of a rename that moved this dentry although it renamed another inode; or 0.</summary>
    public long MisplacedByRename { get; set; }
}
