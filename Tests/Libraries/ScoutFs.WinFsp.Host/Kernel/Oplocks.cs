using System.Collections.Generic;
using ScoutFs.WinFsp.Host.Threads;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>The oplocks of one path. The filesystem sees neither them nor their breaks. Thread-safe.</summary>
internal sealed class Oplocks(CallActivity activity)
{
    private readonly List<OpenFile> _holders = [];
    private readonly List<WaitPoint> _waiting = [];

    // Stays set during a break, until the acknowledgement.
    private OpenFile? _batchHolder;

    /// <summary>Grants an oplock if the other opens allow it. The caller holds the file's lock.</summary>
    public bool TryGrant(OpenFile file, OplockLevel level)
    {
        lock (_holders)
        {
            bool isBatch = level == OplockLevel.Batch;
            if (_batchHolder is not null || (isBatch ? file.Node.Opens.Count > 1 : !file.Node.Ranges.IsEmpty))
                return false;
            if (!_holders.Contains(file))
                _holders.Add(file);
            _batchHolder = isBatch ? file : null;
            file.Oplock = level;
            return true;
        }
    }

    /// <summary>Starts to break a batch oplock.</summary>
    /// <returns>The wait for the acknowledgement; null if there is no such oplock.</returns>
    public WaitPoint? BreakBatch(OplockLevel to)
    {
        lock (_holders)
        {
            if (_batchHolder is null)
                return null;
            if (to < _batchHolder.Oplock)
                _batchHolder.Oplock = to;
            _waiting.Add(new WaitPoint(activity));
            return _waiting[^1];
        }
    }

    /// <summary>Breaks all level 2 oplocks, including the caller's own.</summary>
    public void BreakLevel2()
    {
        lock (_holders)
        {
            if (_batchHolder is not null)
                return;
            _holders.ForEach(static holder => holder.Oplock = OplockLevel.None);
            _holders.Clear();
        }
    }

    /// <summary>Completes a break; false if none waits for this open.</summary>
    public bool TryAcknowledge(OpenFile file)
    {
        lock (_holders)
        {
            if (_batchHolder != file || file.Oplock == OplockLevel.Batch)
                return false;
            _batchHolder = null;
            _waiting.ForEach(static point => point.Open());
            _waiting.Clear();
            return true;
        }
    }

    /// <summary>Ends the oplock of a closed handle, which also completes its break.</summary>
    public void Remove(OpenFile file)
    {
        lock (_holders)
        {
            file.Oplock = OplockLevel.None;
            _ = _holders.Remove(file) && TryAcknowledge(file);
        }
    }
}
