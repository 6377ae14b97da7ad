using System;
using System.Collections.Generic;

namespace ScoutFs.AdminApi;

/// <summary>Keeps shared buffers between calls, so that their pages are allocated once. Thread-safe.</summary>
internal sealed class SharedBufferPool : IDisposable
{
    private const int MaxIdle = 8;

    // Both guarded by _idle.
    private readonly Stack<SharedBuffer> _idle = new();
    private bool _isDisposed;

    /// <summary>Returns a buffer for one call; null if there can be none.</summary>
    public SharedBuffer? Rent()
    {
        lock (_idle)
            return _idle.TryPop(out var buffer) ? buffer : SharedBuffer.TryCreate();
    }

    /// <summary>Takes back a buffer whose call has succeeded. After any other end the node may still write to it, so
    /// the caller disposes it instead.</summary>
    public void Return(SharedBuffer buffer)
    {
        lock (_idle)
        {
            if (_isDisposed || _idle.Count == MaxIdle)
                buffer.Dispose();
            else
                _idle.Push(buffer);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_idle)
        {
            _isDisposed = true;
            while (_idle.TryPop(out var buffer))
                buffer.Dispose();
        }
    }
}
