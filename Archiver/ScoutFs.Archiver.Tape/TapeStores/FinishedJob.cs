using System;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>A job that has outlived its command, and its results.</summary>
internal sealed record FinishedJob(TapeJob Job, TapeJobReply Reply, DateTimeOffset Time)
{
    /// <summary>Folder of these records.</summary>
    public const string Folder = "tape/finished/";
}
