using System;
using System.Collections.Generic;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The mover's request that another archiver uses a drive for one turn.</summary>
/// <remarks>The borrower numbers its reports, and the mover echoes the last number in its grant. The borrower sends
/// commands only within <see cref="Validity"/> of beginning a report that was echoed. The mover echoes only while it
/// holds its own lease, so a loan expires before anyone else may take the drive, whatever the clocks show.</remarks>
/// <param name="Drive">The drive, as the configuration names it.</param>
/// <param name="Serial">Its serial number.</param>
/// <param name="Order">What to write; null: eject the cartridge.</param>
/// <param name="Copies">By key, the small objects of the order, which may since have changed in the cache.</param>
/// <param name="UnfencedHost">The host of an earlier user that may still send a command; null: there is none.</param>
internal sealed record DriveLoan(
    string Drive, string Serial, WriteOrder? Order, IReadOnlyDictionary<string, byte[]> Copies, string? UnfencedHost)
{
    /// <summary>Folder of the loans, by the ID of the borrower and their number.</summary>
    public const string Folder = "tape/loans/";

    /// <summary>Folder of the <see cref="Grant"/> of each loan.</summary>
    public const string Grants = "tape/grants/";

    /// <summary>Folder of the <see cref="Report"/> of each loan.</summary>
    public const string Reports = "tape/reports/";

    /// <summary>Less than the time between the end of a mover's lease and a takeover.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromSeconds(18);

    /// <summary>How often each side reads the other's object.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The mover's side.</summary>
    /// <param name="Beat">The number of the last report that it has seen.</param>
    /// <param name="MayWrite">The cartridge's record accounts for the new bundles.</param>
    /// <param name="ShouldYield">Another task waits for the drive.</param>
    /// <param name="IsCanceled">The work is to end at once.</param>
    internal sealed record Grant(long Beat, bool MayWrite, bool ShouldYield, bool IsCanceled);

    /// <summary>The borrower's side.</summary>
    /// <param name="Beat">Its number.</param>
    /// <param name="Progress">Null until the end of the tape is proven.</param>
    /// <param name="Result">Null until the borrower has closed the drive.</param>
    internal sealed record Report(long Beat, WriteProgress? Progress, Result? Result);

    /// <summary>How a loan has ended.</summary>
    /// <param name="Fault">Null after a success.</param>
    /// <param name="Message">What has failed.</param>
    /// <param name="NeedsCleaning">The drive has asked for cleaning.</param>
    /// <param name="Alerts">Its critical alerts.</param>
    internal sealed record Result(TapeFault? Fault, string Message, bool NeedsCleaning, IReadOnlyList<string> Alerts)
    {
        /// <summary>The failure is that of the borrower: of its process, or its way to the drive or the cache.
        /// </summary>
        public bool IsOfBorrower { get; init; }

        /// <inheritdoc cref="TapeException.IsOfLabel"/>
        public bool IsOfLabel { get; init; }

        /// <inheritdoc cref="TapeException.IsOfMediaType"/>
        public bool IsOfMediaType { get; init; }

        /// <inheritdoc cref="TapeException.IsEndMissing"/>
        public bool IsEndMissing { get; init; }

        /// <summary>Why the borrower could not read an object from the cache; null: it has read all.</summary>
        public string? SourceFault { get; init; }
    }
}
