namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>A call to a store.</summary>
/// <param name="Store">The store's name.</param>
/// <param name="Verb">One of read, stat, list, write, delete, flush and probe.</param>
/// <param name="Key">The object or folder.</param>
/// <param name="Exists">The store has that object, or one in that folder.</param>
/// <param name="HasChanged">The store has had another state of it.</param>
internal sealed record StoreCall(string Store, string Verb, string Key, bool Exists, bool HasChanged)
{
    /// <summary>Whether a fault can make a difference to this call.</summary>
    public bool Admits(Fault fault) => fault switch
    {
        Fault.LostReply => Verb is "write" or "delete",
        Fault.Missing => Verb is "write" || (Exists && Verb is "read" or "stat" or "list"),
        Fault.Corrupt or Fault.Unreadable => Verb is "write" || (Exists && Verb is "read"),
        Fault.Stale => HasChanged && Verb is "read" or "stat" or "list",
        Fault.NoSpace => Verb is "write",
        Fault.PowerLoss => Verb is "write" or "delete" or "flush",
        _ => true,
    };

    /// <summary>The verb and the kind of object, such as "read catalogue".</summary>
    public override string ToString() =>
        $"{Verb} {(Key.Split('/') is ["volumes", _, var kind, ..] ? kind : Key.Split('/')[0])}";
}
