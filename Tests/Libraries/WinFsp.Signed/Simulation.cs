using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using ScoutFs.WinFsp.Host.Installed;

namespace Fsp;

/// <summary>Puts the simulated driver behind this API, whoever loads the assembly.</summary>
internal static class Simulation
{
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "Programs that load this assembly know of no simulation.")]
    internal static void Install() => InstalledSide.Install();
}
