using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Tells a store that its caller checks the bytes, and reads them again before it calls them damaged.
/// </summary>
internal static class RepeatableRead
{
    private static readonly AsyncLocal<bool> Current = new();

    /// <summary>The current read is such a first attempt.</summary>
    public static bool IsFirstAttempt => Current.Value;

    /// <summary>Runs an attempt.</summary>
    public static async Task RunAsync(bool isFirst, Func<Task> read)
    {
        Current.Value = isFirst;
        await read();
    }
}
