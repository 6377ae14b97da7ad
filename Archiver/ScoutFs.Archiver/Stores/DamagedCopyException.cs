using System;

namespace ScoutFs.Archiver.Stores;

/// <summary>A copy is corrupt. A retry will not help, and its data must not be staged.</summary>
internal sealed class DamagedCopyException : Exception
{
    /// <summary>Creates the exception with a message for the user.</summary>
    public DamagedCopyException(string message)
        : base(message)
    {
    }
}
