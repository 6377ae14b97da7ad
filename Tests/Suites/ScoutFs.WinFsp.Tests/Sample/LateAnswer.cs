using System;

namespace ScoutFs.WinFsp.Sample;

/// <summary>A request that was answered with PENDING, and what its answer needs.</summary>
/// <param name="CallNumber">The call of the scenario that waits for it.</param>
internal sealed record LateAnswer(
    string Callback, int CallNumber, ulong Hint, SampleFile File, IntPtr Buffer, ulong Offset);
