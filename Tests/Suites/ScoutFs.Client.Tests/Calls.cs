using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>What tests do with calls of the library.</summary>
internal static class Calls
{
    /// <summary>Catches what a call must throw.</summary>
    public static async Task<ScoutFsException> CatchAsync(Func<Task> call) =>
        (await Assert.ThrowsAsync<ScoutFsException>(() => call()))!;

    /// <summary>All entries of a list.</summary>
    public static async Task<List<T>> ToListAsync<T>(IAsyncEnumerable<T> entries)
    {
        var list = new List<T>();
        await foreach (var entry in entries)
            list.Add(entry);
        return list;
    }
}
