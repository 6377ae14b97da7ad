using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.WinFsp.Host.Wrapper;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>
/// Buffers that callbacks had until their requests were answered. They are kept for a while, filled with a pattern,
/// which finds out whoever still writes into them. On Windows that memory has become somebody else's.
/// </summary>
internal sealed class ReturnedBuffers
{
    private const byte Pattern = 0xDD;
    private const long MaxBytes = 16 << 20;

    private readonly Queue<byte[]> _buffers = [];
    private long _countBytes;
    private int _changed;

    public void Add(PinnedBuffer buffer)
    {
        buffer.Bytes.AsSpan().Fill(Pattern);
        lock (_buffers)
        {
            _buffers.Enqueue(buffer.Bytes);
            _countBytes += buffer.Bytes.Length;
            while (_countBytes > MaxBytes)
            {
                byte[] oldest = _buffers.Dequeue();
                _countBytes -= oldest.Length;
                _changed += IsChanged(oldest) ? 1 : 0;
            }
        }
    }

    /// <summary>How many were written to after they came back.</summary>
    public int CountChanged()
    {
        lock (_buffers)
            return _changed + _buffers.Count(IsChanged);
    }

    private static bool IsChanged(byte[] buffer) => buffer.AsSpan().ContainsAnyExcept(Pattern);
}
