using System;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Tests;

/// <summary>Measures what requests allocate.</summary>
internal static class Allocations
{
    /// <summary>Bytes that a piece of work allocates on this thread once everything is warm: the least of several
    /// rounds.</summary>
    /// <remarks>What a request allocates, all of them do. The mount's own work may cross the path of one, which then
    /// waits. Such a round does not count, because it ends on another thread.</remarks>
    /// <param name="rounds">How often to do it.</param>
    /// <param name="work">The work, which is done without waiting.</param>
    public static async Task<long> MeasureAsync(int rounds, Func<Task> work)
    {
        long least = long.MaxValue;
        for (int round = 0; round < rounds; round++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            var working = work();
            if (working.IsCompleted)
                least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
            await working;
        }

        return least;
    }
}
