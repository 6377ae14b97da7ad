using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.SelfTest.Harness;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.SelfTest;

/// <summary>Runs checks one after another in a scratch directory, each with a timeout.</summary>
/// <remarks>
/// Every call to the volume is made on a background thread of its own. A call to a hung volume cannot be cancelled, so
/// the thread is abandoned when its time is up.
/// </remarks>
/// <param name="settings">The command line.</param>
/// <param name="time">The clock.</param>
/// <param name="report">Gets each result as soon as it is known.</param>
/// <param name="warn">Gets what the user must know even if the run ends without a report.</param>
internal sealed class SelfTestRun(
    SelfTestSettings settings, TimeProvider time, Action<CheckResult> report, Action<string> warn)
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    private readonly List<Task> _abandoned = [];

    // The check after whose timeout the volume did not respond at all.
    private string? _hungIn;

    private string TimedOut => $"timed out after {settings.Timeout.TotalSeconds} s";

    /// <summary>Creates the scratch directory, runs the checks, and removes the directory whatever happens.</summary>
    /// <param name="checks">What to run.</param>
    /// <param name="progress">Gets the number of finished checks.</param>
    /// <param name="cancellationToken">Stops the current check and omits the rest.</param>
    public async Task RunAsync(IReadOnlyList<Check> checks, Action<int> progress, CancellationToken cancellationToken)
    {
        var scratch = new ScratchDirectory(settings.Directory, settings.SecondDirectory);
        bool isFinished = false;
        try
        {
            if (await AttemptAsync(_ => scratch.Create(), cancellationToken) is { } setup)
            {
                throw new AlreadyReportedException(
                    setup is TimeoutException
                        ? $"Cannot run the self-test: creating {scratch.ShownPath} {TimedOut}. The volume does not "
                            + "respond; run \"scoutfs status\"."
                        : $"Cannot run the self-test: {scratch.Readable(CliErrors.MessageOf(setup))}",
                    SelfTestCommand.ExitCannotRun);
            }

            await RunChecksAsync(scratch, checks, progress, cancellationToken);
            isFinished = true;
        }
        finally
        {
            if (await CleanUpAsync(scratch) is { } failure)
            {
                string detail = $"cannot remove {scratch.ShownPath}; delete it manually: {Describe(failure, scratch)}";
                if (isFinished)
                    report(new CheckResult("cleanup", CheckOutcome.Failed, detail));
                else
                    warn($"scoutfs selftest: {detail}");
            }
        }
    }

    private async Task RunChecksAsync(
        ScratchDirectory scratch,
        IReadOnlyList<Check> checks,
        Action<int> progress,
        CancellationToken cancellationToken)
    {
        for (int index = 0; index < checks.Count; index++)
        {
            progress(index);
            var check = checks[index];
            if (_hungIn is not null)
            {
                report(new CheckResult(check.Name, CheckOutcome.Skipped, $"not run: the volume hung in {_hungIn}"));
                continue;
            }

            long start = time.GetTimestamp();
            IReadOnlyList<Measurement> measurements = [];
            var failure = await AttemptAsync(token => measurements = Run(check, scratch, token), cancellationToken);
            var outcome = failure is null
                ? CheckOutcome.Passed
                : (failure as CheckStoppedException)?.Outcome ?? CheckOutcome.Failed;
            report(new CheckResult(check.Name, outcome, failure is null ? string.Empty : Describe(failure, scratch))
            {
                Elapsed = time.GetElapsedTime(start),
                Measurements = failure is null ? measurements : [],
            });

            // Without this probe a hung volume would cost one timeout for every remaining check.
            if (failure is TimeoutException
                && await AttemptAsync(_ => scratch.Probe(), cancellationToken) is TimeoutException)
                _hungIn = check.Name;
        }
    }

    private async Task<Exception?> CleanUpAsync(ScratchDirectory scratch)
    {
        // Work that was only slow stops at its next step and closes its files, so that they can be removed.
        if (_abandoned.Count > 0 && _hungIn is null)
        {
            var grace = settings.Timeout < GracePeriod ? settings.Timeout : GracePeriod;
            _ = await Task.WhenAll(_abandoned).EndsWithinAsync(grace, time);
        }

        return await AttemptAsync(_ => scratch.Remove(), CancellationToken.None);
    }

    private List<Measurement> Run(Check check, ScratchDirectory scratch, CancellationToken token)
    {
        var context = new CheckContext(
            Path.Join(scratch.Root, check.Name),
            Path.Join(scratch.SecondRoot, check.Name),
            settings,
            new Prng(settings.Seed).Fork(check.Name),
            time,
            token);
        OsFiles.MakeDirectory(context.Root);
        try
        {
            check.Run(context);
        }
        finally
        {
            // Keeps the space in use small. What remains is reported by the final cleanup.
            if (!token.IsCancellationRequested)
                _ = ScratchDirectory.TryRemoveTree(context.Root);
        }

        return context.Measurements;
    }

    private string Describe(Exception failure, ScratchDirectory scratch) => failure switch
    {
        TimeoutException => TimedOut,
        CheckStoppedException or IOException or UnauthorizedAccessException => scratch.Readable(failure.Message),
        _ => scratch.Readable($"{failure.GetType().Name}: {failure.Message}"),
    };

    // Returns what the work threw, a TimeoutException, or null.
    private async Task<Exception?> AttemptAsync(Action<CancellationToken> work, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var stop = new CancellationTokenSource();
        var token = stop.Token;
        var done = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(() =>
        {
            try
            {
                work(token);
                done.SetResult(null);
            }
            catch (Exception exception)
            {
                done.SetResult(exception);
            }
        })
        {
            IsBackground = true,
        };
        thread.Start();
        try
        {
            return await done.Task.WaitAsync(settings.Timeout, time, cancellationToken);
        }
        catch (Exception exception) when (exception is TimeoutException or OperationCanceledException)
        {
            await stop.CancelAsync();
            _abandoned.Add(done.Task);
            cancellationToken.ThrowIfCancellationRequested();
            return exception;
        }
    }
}
