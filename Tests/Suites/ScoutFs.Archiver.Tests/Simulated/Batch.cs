using System;
using System.Collections.Generic;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>Applies changes as a batch call does: one that fails does not stop the others.</summary>
internal static class Batch
{
    public static Dictionary<ulong, VolumeCallException> Try<T>(
        IEnumerable<T> changes, Func<T, ulong> inoOf, Action<T> change)
    {
        var failures = new Dictionary<ulong, VolumeCallException>();
        foreach (var one in changes)
        {
            try
            {
                change(one);
            }
            catch (VolumeCallException exception)
            {
                failures[inoOf(one)] = exception;
            }
        }

        return failures;
    }
}
