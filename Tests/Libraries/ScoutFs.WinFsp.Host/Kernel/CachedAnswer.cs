using System;
using System.Diagnostics.CodeAnalysis;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>An answer of the file system that the kernel may use again for some time.</summary>
internal sealed class CachedAnswer<T>(TimeProvider time, uint timeoutMs)
    where T : class
{
    private T? _answer;
    private long _at;

    /// <summary>Gives the answer while it is fresh enough.</summary>
    public bool TryGet([NotNullWhen(true)] out T? answer)
    {
        answer = _answer;
        return answer is not null &&
            (timeoutMs == uint.MaxValue || time.GetElapsedTime(_at).TotalMilliseconds < timeoutMs);
    }

    public void Keep(T answer)
    {
        _at = time.GetTimestamp();
        _answer = answer;
    }

    public void Drop() => _answer = null;
}
