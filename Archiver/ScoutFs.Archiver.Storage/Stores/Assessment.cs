namespace ScoutFs.Archiver.Stores;

/// <summary>What a store knows about one of its objects. No flag permits anything unless the store sets it.</summary>
/// <param name="Bytes">Its length.</param>
/// <param name="Version">A word that changes if its bytes are replaced; null: the store cannot tell.</param>
/// <param name="Fault">Why it must not count as a copy even if it is intact, and the remedy; null: it may.</param>
internal sealed record Assessment(long Bytes, string? Version, string? Fault)
{
    /// <summary>Reading it needs a restore, costs a retrieval fee, or moves it to a more expensive tier.</summary>
    public bool IsCold { get; init; }

    /// <summary>The medium checksums its own data, so the bytes of a version do not change silently.</summary>
    public bool IsChecksummed { get; init; }

    /// <summary>The store has read it back from tape, and found the bytes that it was given.</summary>
    public bool IsReadBack { get; init; }

    /// <summary>The fault is that the service will delete it.</summary>
    public bool IsExpiring { get; init; }

    /// <summary>The fault is only that the store has yet to write it to its medium.</summary>
    public bool IsPending { get; init; }

    /// <summary>A risk that the administrator must rule out, because the store cannot; null: none.</summary>
    public string? Caveat { get; init; }

    /// <summary>The assessment of data that needs both this object and another. The length stays.</summary>
    public Assessment And(Assessment other) => new(
        Bytes, Version is null || other.Version is null ? null : $"{Version} {other.Version}", Fault ?? other.Fault)
    {
        IsCold = IsCold || other.IsCold,
        IsChecksummed = IsChecksummed && other.IsChecksummed,
        IsReadBack = IsReadBack && other.IsReadBack,
        IsExpiring = IsExpiring || other.IsExpiring,
        IsPending = IsPending || other.IsPending,
    };
}
