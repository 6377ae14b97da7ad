using System;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Immediate retries of work on a store.</summary>
internal static class StoreRetry
{
    // SegmentedStore lowers its segment size in at most this many steps.
    private const int MaxSplits = 4;

    /// <summary>Repeats work once, unless its failure is a fact about the object: missing or cold.</summary>
    public static async Task<T> OnceAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (StoreException exception) when (!exception.IsMissing && !exception.IsCold)
        {
            return await work();
        }
    }

    /// <summary>Repeats work without a result once, unless the object is missing or cold.</summary>
    public static Task OnceAsync(Func<Task> work) => OnceAsync(async () =>
    {
        await work();
        return true;
    });

    /// <summary>Repeats the write of file data while the store refuses its size. Each refusal makes
    /// <see cref="SegmentedStore"/> use smaller objects.</summary>
    public static async Task<T> UntilItFitsAsync<T>(Func<Task<T>> write)
    {
        for (int splits = 0; ; splits++)
        {
            try
            {
                return await write();
            }
            catch (StoreException exception) when (exception.IsTooLarge && splits < MaxSplits)
            {
                // The next attempt is split further.
            }
        }
    }
}
