using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>What one check works with. Only the check's own thread may use the random numbers.</summary>
/// <param name="Root">An empty directory for this check alone.</param>
/// <param name="SecondRoot">The same directory through the second mount or a share; without one, the same path.
/// </param>
/// <param name="Settings">The command line.</param>
/// <param name="Random">Seeded by the run's seed and the check's name.</param>
/// <param name="Time">The clock for measurements.</param>
/// <param name="Token">Cancelled on timeout and Ctrl-C.</param>
internal sealed record CheckContext(
    string Root, string SecondRoot, SelfTestSettings Settings, Prng Random, TimeProvider Time, CancellationToken Token)
{
    /// <summary>The interval at which checks poll or repeat a call.</summary>
    public static TimeSpan PollInterval { get; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The figures that the check reports.</summary>
    public List<Measurement> Measurements { get; } = [];

    /// <summary>A path in the check's directory. Throws once the check is cancelled, which ends most loops.</summary>
    /// <param name="name">Relative, with forward slashes.</param>
    public string PathOf(string name) => Join(Root, name);

    /// <summary>The same path through the second mount.</summary>
    public string SecondPathOf(string name) => Join(SecondRoot, name);

    /// <summary>Random bytes.</summary>
    public byte[] Bytes(int count)
    {
        Token.ThrowIfCancellationRequested();
        byte[] bytes = new byte[count];
        Random.Fill(bytes);
        return bytes;
    }

    /// <summary>Waits. Throws once the check is cancelled.</summary>
#pragma warning disable VSTHRD002 // A check runs on its own thread.
    public void Sleep(TimeSpan duration) => Task.Delay(duration, Time, Token).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    /// <summary>Polls a condition, and fails the check unless it holds within the limit of a prompt call.</summary>
    public void WaitUntil(Func<bool> condition, string otherwise)
    {
        for (var waited = TimeSpan.Zero; !condition(); waited += PollInterval)
        {
            Expect.That(waited < BackgroundCall.PromptLimit, otherwise);
            Sleep(PollInterval);
        }
    }

    /// <summary>Skips a check that is not safe in production, unless the user has allowed it.</summary>
    /// <param name="effect">What the check does, beginning with a verb.</param>
    public void RequireDisruption(string effect)
    {
        if (!Settings.AllowsDisruption)
            throw CheckStoppedException.Skip($"needs --allow-disruption, because it {effect}");
    }

    /// <summary>Runs work on several threads that start together, and rethrows the first failure.</summary>
    /// <param name="count">How many threads.</param>
    /// <param name="work">Gets the thread's number.</param>
    public void Concurrently(int count, Action<int> work)
    {
        ExceptionDispatchInfo? failure = null;
        using var start = new Barrier(count);
        var threads = Enumerable.Range(0, count).Select(number => new Thread(() =>
        {
            try
            {
                start.SignalAndWait(Token);
                work(number);
            }
            catch (Exception exception)
            {
                _ = Interlocked.CompareExchange(ref failure, ExceptionDispatchInfo.Capture(exception), null);
            }
        })
        {
            IsBackground = true,
        }).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        failure?.Throw();
    }

    private string Join(string root, string name)
    {
        Token.ThrowIfCancellationRequested();
        return Path.Join(root, name.Replace('/', Path.DirectorySeparatorChar));
    }
}
