using System;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A recall, release, restore or administrative command.</summary>
public sealed class JournalEntry
{
    internal JournalEntry(Json row)
    {
        Time = DateTimeOffset.FromUnixTimeSeconds(row["time"].Signed).LocalDateTime;
        Event = row["event"].Text;
        Node = row["node"].Text;
        User = row["user"].Text;
        Program = row["program"].Text;
        Path = row["path"].Text;
        Bytes = row["bytes"].Number;
        Arguments = row["text"].Text;
    }

    /// <summary>When it began.</summary>
    public DateTime Time { get; }

    /// <summary>recall, release, restore or command.</summary>
    public string Event { get; }

    /// <summary>The host.</summary>
    public string Node { get; }

    /// <summary>The user; empty if unknown.</summary>
    public string User { get; }

    /// <summary>The process or the command.</summary>
    public string Program { get; }

    /// <summary>The file, from the root of the volume.</summary>
    public string Path { get; }

    /// <summary>The data that was moved.</summary>
    public ulong Bytes { get; }

    /// <summary>The arguments of a command.</summary>
    public string Arguments { get; }
}
