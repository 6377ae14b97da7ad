using System;

namespace ScoutFs.Archiver.Stores;

/// <summary>A store operation failed. The message names the operation and the cause.</summary>
/// <param name="message">Full sentences.</param>
/// <param name="isMissing">The object does not exist, so a retry will not help.</param>
/// <param name="inner">What the store's library threw.</param>
internal sealed class StoreException(string message, bool isMissing = false, Exception? inner = null)
    : Exception(message, inner)
{
    /// <summary>The object does not exist.</summary>
    public bool IsMissing { get; } = isMissing;

    /// <summary>The object is in a storage class that cannot be read without a restore.</summary>
    public bool IsCold { get; init; }

    /// <summary>Its restore takes only minutes, so a reader should wait, and try again after this time.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Its restore waits for a person.</summary>
    public bool NeedsOperator { get; init; }

    /// <summary>Its restore waits for a process that drives the tapes.</summary>
    public bool NeedsMover { get; init; }

    /// <summary>The object exceeds the size limit of the service or filesystem.</summary>
    public bool IsTooLarge { get; init; }

    /// <summary>The cause may be that the object has as many versions as the service allows.</summary>
    public bool MayBeVersionLimit { get; init; }

    /// <summary>The key is taken by an object with other bytes.</summary>
    public bool IsConflict { get; init; }

    /// <summary>The store has no space left, or its quota is used up.</summary>
    public bool IsFull { get => field || InnerException is StoreException { IsFull: true }; init; }

    /// <summary>The store works, but cannot read this object, as with a bad sector.</summary>
    public bool IsUnreadable { get; init; }

    /// <summary>The store has no usable object of this key.</summary>
    public bool IsLoss => IsMissing || IsUnreadable;

    /// <summary>A store has answered, but has the requested part of the object damaged. Other parts may be readable.
    /// </summary>
    public bool IsOfPart { get => field || IsUnreadable; init; }

    /// <summary>The credentials lack the permission.</summary>
    public bool IsDenied { get; init; }

    /// <summary>The pause before the next attempt, up to <see cref="RetryAfter"/>: an eighth of the wait so far.
    /// </summary>
    public TimeSpan PauseAfter(TimeSpan waited) => TimeSpan.FromMilliseconds(
        Math.Min(Math.Max(waited.TotalMilliseconds / 8, 50), RetryAfter!.Value.TotalMilliseconds));
}
