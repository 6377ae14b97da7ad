using System;
using System.Threading.Tasks;

namespace ScoutFs.Testing.Scale;

/// <summary>An operation that stays in one place of a volume, and so finds what it needs in the caches.</summary>
/// <param name="Name">What it does.</param>
/// <param name="Run">Runs it once; receives the number of the repetition.</param>
public sealed record CachedOperation(string Name, Func<int, Task> Run);
