using System.Collections.Generic;

namespace ScoutFs.Archiver.Settings;

/// <summary>In which order programs get what they wait for.</summary>
/// <param name="ParallelCount">Recalls at a time.</param>
/// <param name="CountPerProgram">Of these, for one program.</param>
/// <param name="First">Names of programs that come before others.</param>
/// <param name="Last">Names of programs that come after others.</param>
internal sealed record RecallSettings(
    int ParallelCount, int CountPerProgram, IReadOnlyList<string> First, IReadOnlyList<string> Last);
