using System;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Runs work for which some failures are an answer. All other exceptions are thrown.</summary>
internal static class Attempt
{
    /// <summary>Returns the expected exception; null if the work has succeeded.</summary>
    public static async Task<Exception?> CatchAsync(Func<Task> work, Func<Exception, bool> isExpected)
    {
        try
        {
            await work();
            return null;
        }
        catch (Exception exception) when (isExpected(exception))
        {
            return exception;
        }
    }

    /// <summary>Returns the result, or the default value after an expected exception.</summary>
    public static async Task<T?> OrDefaultAsync<T>(Func<Task<T>> work, Func<Exception, bool> isExpected)
    {
        T? result = default;
        _ = await CatchAsync(async () => result = await work(), isExpected);
        return result;
    }

    /// <summary>Returns the failure of a store, or null.</summary>
    public static Task<Exception?> OnStoreAsync(Func<Task> work) =>
        CatchAsync(work, exception => exception is StoreException);

    /// <summary>Returns false if the store's credentials lack a permission.</summary>
    public static async Task<bool> UnlessDeniedAsync(Func<Task> work) =>
        await CatchAsync(work, exception => exception is StoreException { IsDenied: true }) is null;

    /// <summary>Returns null if an object does not exist.</summary>
    public static Task<T?> UnlessMissingAsync<T>(Func<Task<T>> read)
        where T : class => OrDefaultAsync(read, exception => exception is StoreException { IsMissing: true });
}
