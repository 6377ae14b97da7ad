using System;

namespace ScoutFs.Testing.Scale;

/// <summary>What all nodes of a <see cref="ScaleWorld"/> spent together, in total or per operation.</summary>
/// <param name="Reads">64 KiB blocks read from the metadata device; a 4 KiB block counts as a sixteenth. The two
/// reads per second with which each mount renews its lease do not count.</param>
/// <param name="Writes">The same for blocks written.</param>
/// <param name="CpuMicroseconds">CPU time of the process, without the time that the devices took.</param>
/// <param name="AllocatedBytes">Managed allocations, without those of the devices.</param>
/// <param name="Milliseconds">Simulated time, in which disks and the network have latency but CPUs do not.</param>
public readonly record struct Cost(
    double Reads, double Writes, double CpuMicroseconds, double AllocatedBytes, double Milliseconds)
{
    /// <summary>The CPU time and allocations of the calling thread's world so far.</summary>
    internal static Cost OfProcess() =>
        new(0, 0, Environment.CpuUsage.TotalTime.TotalMicroseconds, GC.GetAllocatedBytesForCurrentThread(), 0);

    internal Cost Plus(in Cost other, double factor = 1) => new(
        Reads + (other.Reads * factor),
        Writes + (other.Writes * factor),
        CpuMicroseconds + (other.CpuMicroseconds * factor),
        AllocatedBytes + (other.AllocatedBytes * factor),
        Milliseconds + (other.Milliseconds * factor));

    internal Cost Minus(in Cost other) => Plus(other, -1);

    internal Cost Per(int operations) => default(Cost).Plus(this, 1.0 / operations);
}
