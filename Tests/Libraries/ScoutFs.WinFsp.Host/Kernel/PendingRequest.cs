using System;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Threads;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>A request whose callback may answer PENDING and the result later.</summary>
/// <param name="completed">Gets the answer if no thread waits for it.</param>
internal sealed class PendingRequest(ulong hint, CallActivity activity, Action<PendingRequest>? completed)
{
    private readonly WaitPoint _answered = new(activity);

    public ulong Hint { get; } = hint;

    public int Status { get; private set; }

    public uint BytesTransferred { get; private set; }

    public FileInfo Info { get; private set; }

    public void Answer(int status, uint bytesTransferred, FileInfo info)
    {
        Status = status;
        BytesTransferred = bytesTransferred;
        Info = info;
        if (completed is null)
            _answered.Open();
        else
            completed(this);
    }

    public void WaitForAnswer() => _answered.Wait();
}
