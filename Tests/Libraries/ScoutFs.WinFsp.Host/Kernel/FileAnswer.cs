using Fsp.Interop;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>What a callback said of a file.</summary>
internal sealed record FileAnswer(FileInfo Info);
