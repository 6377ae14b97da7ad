using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Soak.Archiver.Property;
using ScoutFs.Soak.Mounted;
using ScoutFs.Soak.Posix;

namespace ScoutFs.Soak.Locks;

/// <summary>Has other people's programs judge the file locks of three mounts, or measures them.</summary>
internal static class LockSoak
{
    /// <summary>Its name on the command line.</summary>
    public const string Verb = "locks";

    /// <summary>Runs the test, and returns the exit code.</summary>
    public static int Run(string directory, bool measures)
    {
        if (!measures)
            ShortLivedPrograms.ReduceCompilation();
        string place = Path.GetFullPath(Path.Combine(directory, $"scoutfs-locks-{Environment.ProcessId}"));
        SoakVolume[] nodes =
        [
            .. Enumerable.Range(0, Side.Nodes).Select(node => new SoakVolume(place, $"node{node}")
            {
                Options = $"cluster,quorum_slot_nr={node},file_locks=cluster",
            }),
        ];
        try
        {
            foreach (var node in nodes)
                _ = Directory.CreateDirectory(node.MountPoint);
            nodes[0].Create([.. PosixSoak.FindFreePorts().Select(static (port, slot) => $"{slot},127.0.0.1,{port}")]);
            _ = Parallel.ForEach(nodes, static node => node.Mount());
            string[] roots = [.. nodes.Select(static node => node.MountPoint)];
            if (measures)
            {
                LockCosts.Measure(roots);
            }
            else
            {
                PingPong.Run(roots);
                PingPong.Run(roots, "-rw");
                PingPong.Run(roots, "-rw", "-m");
                new SharedDatabase(nodes).Run();
            }

            _ = Parallel.ForEach(nodes, static node => node.Unmount());
            nodes[0].Check();
            Console.WriteLine("The volume is consistent.");
            return 0;
        }
        catch (Exception failure) when (failure is SoakFailure or ProgramFailure or IOException or AggregateException)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
        finally
        {
            Array.ForEach(nodes, static node => node.Abandon());
            Directory.Delete(place, recursive: true);
        }
    }

    /// <summary>Waits for a condition; three minutes without it are a failure.</summary>
    public static void WaitUntil(Func<bool> isSo, Func<string> otherwise)
    {
        for (long start = Environment.TickCount64; !isSo(); Thread.Sleep(20))
        {
            if (Environment.TickCount64 - start > 180_000)
                throw new SoakFailure(otherwise());
        }
    }
}
