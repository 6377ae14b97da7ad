using System;
using System.Collections.Generic;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The mover's answer to a <see cref="TapeJob"/>.</summary>
/// <param name="Results">The results so far.</param>
/// <param name="Progress">What the mover does.</param>
/// <param name="IsDone">The job has ended.</param>
internal sealed record TapeJobReply(IReadOnlyList<TapeJobReply.Result> Results, string Progress, bool IsDone)
{
    /// <summary>Folder of the answers.</summary>
    public const string Folder = "tape/replies/";

    /// <summary>A service has begun the job, which therefore no longer needs its command.</summary>
    public bool IsOwned { get; init; }

    /// <summary>The result for one cartridge or drive, or with an empty subject, for the store.</summary>
    internal sealed record Result(string Subject, bool IsOk, string Message)
    {
        /// <summary>A device or the cache has failed, and no record of the store says so.</summary>
        public bool IsFault { get; init; }

        /// <summary>The SCSI commands of a test.</summary>
        public string? Trace { get; init; }

        /// <summary>The result of failed work.</summary>
        public static Result Of(string subject, Exception failure) => new(subject, false, failure.Message)
        {
            IsFault = failure
                is not TapeException { Fault: not (TapeFault.Device or TapeFault.Reset or TapeFault.Library) },
        };
    }
}
