using System;
using System.Collections.Generic;
using System.Net;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Settings;

/// <summary>The validated configuration.</summary>
internal sealed record ArchiverSettings
{
    /// <summary>Directory where the volume is mounted.</summary>
    public required string Volume { get; init; }

    /// <summary>Name of this mover among those of the volume.</summary>
    public required string Name { get; init; }

    /// <summary>Whether the flags that the S3 gateway versitygw sets on files are honored.</summary>
    public bool ServesGateway { get; init; }

    /// <summary>Where <c>run</c> serves metrics; null: nowhere.</summary>
    public IPEndPoint? MetricsAddress { get; init; }

    /// <summary>TLS and authentication for that address.</summary>
    public ListenerSettings Metrics { get; init; } = new();

    /// <summary>Where <c>run</c> sends alerts.</summary>
    public AlertSettings Alerts { get; init; } = new();

    /// <summary>Whether <c>run</c> must know its health.</summary>
    public bool IsMonitored => MetricsAddress is not null || Alerts.HasChannel;

    /// <summary>How long the journal keeps its entries; zero: there is no journal.</summary>
    public TimeSpan JournalKeep { get; init; }

    /// <summary>How long a change may remain unarchived after its quiet time before that is unhealthy.</summary>
    public TimeSpan Overdue { get; init; }

    /// <summary>The age at which an unarchived change is unhealthy.</summary>
    public TimeSpan OverdueAfter => Archive.Quiet + Overdue;

    /// <summary>How long an operation may wait for a recall before that is unhealthy.</summary>
    public TimeSpan RecallOverdue { get; init; } = TimeSpan.MaxValue;

    /// <summary>The first store, which the archiver writes to.</summary>
    public required StoreSettings Store { get; init; }

    /// <summary>The stores that it is replicated to.</summary>
    public IReadOnlyList<StoreSettings> MoreStores { get; init; } = [];

    /// <summary>All stores, in their order.</summary>
    public IReadOnlyList<StoreSettings> Stores => [Store, .. MoreStores];

    /// <summary>How files are copied.</summary>
    public required ArchiveSettings Archive { get; init; }

    /// <summary>When and what is released.</summary>
    public required ReleaseSettings Release { get; init; }

    /// <summary>The order and concurrency of recalls.</summary>
    public required RecallSettings Recall { get; init; }

    /// <summary>When obsolete copies are deleted.</summary>
    public required CleanSettings Clean { get; init; }

    /// <summary>How copies are checked in the background.</summary>
    public ScrubSettings Scrub { get; init; } = new(TimeSpan.Zero, 0);
}
