namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>How a request takes the library's lock over the whole namespace, unless that was removed.</summary>
internal enum GuardMode
{
    None,
    Shared,
    Exclusive,
}
