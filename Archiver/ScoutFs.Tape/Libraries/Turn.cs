using System;
using System.Threading.Tasks;
using ScoutFs.Tape.Cartridges;

namespace ScoutFs.Tape.Libraries;

/// <summary>One use of a cartridge.</summary>
/// <param name="Barcode">The cartridge. Without a changer, the work gets whatever is in the drive.</param>
/// <param name="Activity">What it is for, as a verb that the barcode follows.</param>
/// <param name="Work">After a failure that may be the drive's, it runs again in another drive.</param>
public sealed record Turn(string Barcode, string Activity, Func<MountedTape, Task> Work)
{
    /// <summary>Decides its place in the queue.</summary>
    public TurnKind Kind { get; init; }

    /// <summary>The only drive that may be used; null: any.</summary>
    public string? Drive { get; init; }

    /// <summary>Given a drive and whether this host reaches it, returns the work of another host that takes the place
    /// of <see cref="Work"/>, or null. That work gets a function that says whether it should end its turn.</summary>
    public Func<string, bool, Func<Func<bool>, Task>?>? Lend { get; init; }
}
