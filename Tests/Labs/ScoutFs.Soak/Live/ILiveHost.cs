using System.Threading;

namespace ScoutFs.Soak.Live;

/// <summary>A host on which a load runs.</summary>
internal interface ILiveHost
{
    string Name { get; }

    /// <summary>The volume's root directory on it.</summary>
    string Root { get; }

    /// <summary>Held during each step of the load, so that an unmount can wait for it.</summary>
    Lock Use { get; }

    /// <summary>Identifies its current mount; null: it has none that may be used.</summary>
    object? Life { get; }

    /// <summary>Whether applications may get errors from a mount, because it has ended or a fault was injected.
    /// </summary>
    bool MayFail(object life);
}
