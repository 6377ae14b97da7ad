using System.Collections.Generic;

namespace ScoutFs.Archiver.Settings;

/// <summary>The order and concurrency of recalls.</summary>
/// <param name="ParallelCount">The maximum number of concurrent recalls.</param>
/// <param name="CountPerProgram">The maximum number of concurrent recalls for one program.</param>
/// <param name="First">Names of programs that come before others.</param>
/// <param name="Last">Names of programs that come after others.</param>
internal sealed record RecallSettings(
    int ParallelCount, int CountPerProgram, IReadOnlyList<string> First, IReadOnlyList<string> Last);
