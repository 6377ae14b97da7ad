using System;

namespace ScoutFs.WebConsole.Readings;

/// <summary>What is known of a <see cref="Source{T}"/>, apart from its value.</summary>
/// <param name="Name">What is read, such as a command line.</param>
public abstract record Reading(string Name)
{
    /// <summary>When the read of the value began; null: there is no value.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Why the last read has failed, or is incomplete. The value may then be an earlier one.</summary>
    public string? Error { get; init; }

    /// <summary>The last read has given no value.</summary>
    public bool HasFailed { get; init; }

    /// <summary>When the current read began; null: none is running.</summary>
    public DateTimeOffset? RunningSince { get; init; }

    /// <summary>What the current read has said about its progress; may be empty.</summary>
    public string Progress { get; init; } = "";
}

/// <summary>The same with the value. Immutable.</summary>
public sealed record Reading<T>(string Name) : Reading(Name)
    where T : class
{
    public T? Value { get; init; }
}
