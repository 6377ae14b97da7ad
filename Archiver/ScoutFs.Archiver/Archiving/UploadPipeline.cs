using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Archiving;

/// <summary>Starts the next upload while earlier ones are read back and recorded. Otherwise uploads of one size stay in
/// step, and use only one direction of the link at a time.</summary>
internal static class UploadPipeline
{
    /// <summary>Processes files, or groups of files, concurrently.</summary>
    /// <param name="items">Is advanced only when the next item can start.</param>
    /// <param name="uploadCount">How many may upload at a time. As many more may be finishing.</param>
    /// <param name="work">Processes one, and may call its second argument when the upload has ended.</param>
    /// <param name="uploaded">Called when all uploads have ended.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task RunAsync<T>(
        IAsyncEnumerable<T> items,
        int uploadCount,
        Func<T, Action, CancellationToken, Task> work,
        Action? uploaded,
        CancellationToken cancellationToken)
    {
        // The first item needs no permit.
        using var uploads = new SemaphoreSlim(uploadCount - 1);
        await Parallel.ForEachAsync(
            AdmitAsync(cancellationToken), Concurrency.Of(2 * uploadCount, cancellationToken), async (item, end) =>
        {
            bool isUploading = true;

            // An exception cancels the admission.
            await work(item, EndUpload, end);
            EndUpload();

            void EndUpload()
            {
                if (Interlocked.Exchange(ref isUploading, false))
                    _ = uploads.Release();
            }
        });

        async IAsyncEnumerable<T> AdmitAsync([EnumeratorCancellation] CancellationToken end)
        {
            await foreach (var item in items.WithCancellation(end))
            {
                yield return item;
                await uploads.WaitAsync(end);
            }

            for (int i = 1; i < uploadCount; i++)
                await uploads.WaitAsync(end);
            uploaded?.Invoke();
        }
    }
}
