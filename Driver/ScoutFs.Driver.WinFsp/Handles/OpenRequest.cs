using System;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp.Handles;

/// <summary>The CreateOptions flags of NtCreateFile.</summary>
[Flags]
internal enum OpenOptions : uint
{
    None = 0,
    IsDirectory = 0x1,
    IsWriteThrough = 0x2,
    IsNoDirectory = 0x40,
    HasNoEaKnowledge = 0x200,
    DeletesOnClose = 0x1000,
    IsReparsePoint = 0x200000,
    NeverRecalls = 0x400000,
}

/// <summary>The parameters of an open request.</summary>
/// <param name="Path">Path.</param>
/// <param name="Options">Create options.</param>
/// <param name="Granted">The granted access.</param>
/// <param name="ProcessId">PID of the caller.</param>
/// <param name="MayRetry">Whether the result may be Retry.</param>
internal readonly record struct OpenRequest(
    string Path, OpenOptions Options, AccessRights Granted, int ProcessId, bool MayRetry = false)
{
    private const AccessRights Queries =
        AccessRights.ReadAttributes | AccessRights.ReadEa | AccessRights.ReadControl | AccessRights.Synchronize;

    private const int DispositionShift = 24;
    private const uint OpenDisposition = 1;
    private const uint OpenIfDisposition = 3;

    /// <summary>Whether the result may be Park.</summary>
    public bool MayPark { get; init; }

    /// <summary>How often it has come back from the wait volume.</summary>
    public byte Trips { get; init; }

    /// <summary>It has asked for all rights that it can get, and for no data access in particular.</summary>
    public bool WantsMaximum { get; init; }

    /// <summary>Windows opens the directory of a rename's target.</summary>
    public bool IsRenameTarget { get; init; }

    /// <summary>It changes no existing file.</summary>
    public bool IsReadOnly => (Granted & ~(Queries | AccessRights.ReadData | AccessRights.Execute)) == 0
        && (uint)Options >> DispositionShift is OpenDisposition or OpenIfDisposition;

    /// <summary>It empties an existing file.</summary>
    public bool Overwrites => (uint)Options >> DispositionShift is < OpenDisposition or > OpenIfDisposition;

    /// <summary>Windows can send it again with a <see cref="PathAlias"/>.</summary>
    public bool MayUseAlias => MayRetry && IsReadOnly;

    /// <summary>It has a <see cref="PathAlias"/>, although it must use the file's own path.</summary>
    public bool MustLeaveAlias => MayRetry && PathAlias.LengthIn(Path) != 0 && !IsReadOnly;

    /// <summary>It is a query by path or by an agent, or the driver's open of a stream's main file. These look alike,
    /// and an alias serves them as well as the file's own path.</summary>
    public bool IsQuery => MayUseAlias && (Granted & ~Queries) == 0
        && (Options & (OpenOptions.IsReparsePoint | OpenOptions.NeverRecalls)) != 0;
}
