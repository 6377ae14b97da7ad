using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Mounted;

/// <summary>Where a load works.</summary>
/// <param name="Mounted">Directory of the volume, its own.</param>
/// <param name="Outside">Directory beside the volume: what crashes never touch.</param>
/// <param name="Programs">Starts programs that use the volume.</param>
/// <param name="Scale">How much of everything; 1 is a matter of seconds.</param>
/// <param name="Prng">Randomness.</param>
internal sealed record LoadPlace(string Mounted, string Outside, Programs Programs, int Scale, Prng Prng);

/// <summary>Programs at work on a mounted volume, and what must be there after a crash.</summary>
/// <remarks>What counts as safe is what a program was told: an fsync that returned, a commit that was confirmed. It is
/// kept in memory or beside the volume. The load itself touches the volume through programs only while it works, since
/// these can be killed.</remarks>
internal abstract class Load(LoadPlace place)
{
    /// <summary>Where it works.</summary>
    protected LoadPlace Place { get; } = place;

    /// <summary>Something is safe that a crash could lose; any thread may ask.</summary>
    public abstract bool HasWork { get; }

    /// <summary>Makes what is needed beside the volume. Called once, before anything else.</summary>
    public virtual void Prepare()
    {
    }

    /// <summary>Works until a program fails, which is when the volume dies.</summary>
    /// <exception cref="ProgramFailure">Always, some time.</exception>
    public abstract void Work();

    /// <summary>Looks for everything that was safe, on a volume that was recovered, and goes on with what was
    /// interrupted.</summary>
    /// <returns>What was there.</returns>
    /// <exception cref="SoakFailure">Something is missing or wrong.</exception>
    public abstract string Verify();
}
