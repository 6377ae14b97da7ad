using System.Globalization;
using System.IO;

namespace ScoutFs.Soak.Mounted;

/// <summary>Makes the same thing again and again, each in a directory of its own, and removes the one before.</summary>
/// <remarks>There is always one that is complete and synced, except during the first.</remarks>
internal abstract class CopyLoad(LoadPlace place) : Load(place)
{
    private int _last;
    private int _countWhole;
    private volatile string? _whole;
    private string? _begun;

    /// <inheritdoc/>
    public sealed override bool HasWork => _whole is not null;

    /// <inheritdoc/>
    public sealed override void Work()
    {
        while (true)
        {
            string copy = Path.Combine(Place.Mounted, string.Create(CultureInfo.InvariantCulture, $"copy-{++_last}"));
            _begun = copy;
            Make(copy);
            Sync(copy);
            string? old = _whole;
            (_whole, _begun) = (copy, null);
            _countWhole++;
            if (old is not null)
                _ = Place.Programs.Run("rm", "-rf", old);
        }
    }

    /// <inheritdoc/>
    public sealed override string Verify()
    {
        string text = string.Create(CultureInfo.InvariantCulture, $"{_countWhole} made so far");
        if (_whole is not null)
        {
            Verify(_whole);
            text += ", the last is there";
        }

        if (_begun is not null)
        {
            text += ", " + Finish(_begun);
            Verify(_begun);
        }

        (_whole, _begun) = (null, null);
        _ = Place.Programs.Run("rm", "-rf", Place.Mounted);
        _ = Place.Programs.Run("mkdir", Place.Mounted);
        return text;
    }

    /// <summary>Makes one.</summary>
    protected abstract void Make(string copy);

    /// <summary>Completes one that a crash interrupted.</summary>
    /// <returns>What was there of it.</returns>
    protected abstract string Finish(string copy);

    /// <summary>Proves that one is complete and right.</summary>
    protected abstract void Verify(string copy);

    /// <summary>Makes everything durable that was done so far: a volume commits all of it with any fsync.</summary>
    protected void Sync(string path) => _ = Place.Programs.Run("sync", path);

    /// <summary>Fails when a program has something to say.</summary>
    protected void RunSilently(string program, params string[] arguments)
    {
        string output = Place.Programs.Run(program, arguments);
        if (output.Length > 0)
            throw new SoakFailure($"{program} {string.Join(' ', arguments)} says:\n{output}");
    }
}
