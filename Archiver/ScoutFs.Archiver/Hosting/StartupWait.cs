using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Hosting;

/// <summary>Waits for what a service may be started before: its volume and its store.</summary>
internal static class StartupWait
{
    private static readonly TimeSpan FirstInterval = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(5);

    /// <summary>Retries a step until it succeeds, and logs why it does not. A wrong configuration is thrown.</summary>
    public static async Task<T> RetryAsync<T>(
        Func<Task<T>> step, MoverReport report, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var interval = FirstInterval; ; interval = interval * 2 < MaxInterval ? interval * 2 : MaxInterval)
        {
            try
            {
                return await step();
            }
            catch (Exception exception) when (exception is StoreException or VolumeCallException or IOException)
            {
                report.Warn($"Waiting to start: {exception.Message}");
            }

            await Task.Delay(interval, time, cancellationToken);
        }
    }
}
