namespace Fsp.Interop;

/// <summary>A notification of a change that did not go through Windows.</summary>
public struct NotifyInfo
{
    public string FileName;
    public NotifyAction Action;
    public NotifyFilter Filter;
}
