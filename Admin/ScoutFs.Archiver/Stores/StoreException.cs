using System;

namespace ScoutFs.Archiver.Stores;

/// <summary>A store did not do what it was asked for; the message says what, and why.</summary>
internal sealed class StoreException : Exception
{
    /// <summary>Made where the sentence can be written.</summary>
    /// <param name="message">Full sentences.</param>
    /// <param name="isMissing">The object does not exist: asking again does not help.</param>
    /// <param name="inner">What the store's library threw.</param>
    public StoreException(string message, bool isMissing = false, Exception? inner = null)
        : base(message, inner) => IsMissing = isMissing;

    /// <summary>The object does not exist.</summary>
    public bool IsMissing { get; }

    /// <summary>The object is in a storage class that cannot be read without a restore.</summary>
    public bool IsCold { get; init; }

    /// <summary>The object exceeds the size limit of the service or filesystem.</summary>
    public bool IsTooLarge { get; init; }

    /// <summary>The credentials lack the permission.</summary>
    public bool IsDenied { get; init; }
}
