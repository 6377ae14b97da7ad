using System;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>A fixed history, which begins in an empty world.</summary>
internal sealed record TapeCase(string Name, Func<TapeAdministrator, Task> Run);
