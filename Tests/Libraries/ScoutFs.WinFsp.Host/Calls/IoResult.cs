namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>How a call ended.</summary>
/// <param name="Information">Bytes transferred, or what became of an opened name.</param>
/// <param name="IsFromIoManager">The driver never saw the call.</param>
public readonly record struct IoResult(int Status, long Information = 0, bool IsFromIoManager = false)
{
    public bool IsSuccess => Status >= 0;
}
