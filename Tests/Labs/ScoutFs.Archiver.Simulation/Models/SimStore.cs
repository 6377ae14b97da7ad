using System;
using System.Collections.Generic;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Models;

/// <summary>A store with its configuration, its outages, and the history that stale answers come from.</summary>
internal sealed class SimStore(string name) : StoreModel(name)
{
    /// <summary>The folder in the cache of a tape store that names the current write of each object.</summary>
    public const string Pointers = "tape/pointers/";

    public string Location { get; set; } = name;

    /// <summary>It is configured as cold, although it serves every read.</summary>
    public bool IsGateway { get; set; }

    /// <summary>Its intact copies will still be readable after the loss of all hosts.</summary>
    public bool IsRecoverable => MayBeProven || !IsEncrypted;

    /// <summary>Every change, with the object that it replaced.</summary>
    public List<(string Key, SimObject? Before)> History { get; private set; } = [];

    public bool IsDown { get; set; }

    /// <summary>All calls for this key fail, except those for its length.</summary>
    public string? FailingKey { get; set; }

    public bool IsEncrypted { get; set; }

    /// <summary>An administrator has tried to prove its recovery key.</summary>
    public bool MayBeProven { get; set; }

    /// <summary>The library if this is the cache of a tape store; otherwise null.</summary>
    public TapeSettings? Tape { get; set; }

    /// <summary>For a tape store: finds the key of an object on its tapes that has some data.</summary>
    public Func<Content, string?>? SearchTapes { get; set; }

    /// <summary>For a tape store: returns the objects that its pointers name, from the cache or from tape.</summary>
    public Func<SimStore>? Assemble { get; set; }

    /// <summary>Its file data, maps, indexes and forwards, under their keys in the archive.</summary>
    public SimStore Data => Assemble?.Invoke() ?? this;

    public override SimStore Copy()
    {
        var copy = (SimStore)base.Copy();
        copy.History = [.. History];
        return copy;
    }

    /// <remarks>The file of a pointer is deleted after the run that replaces it is durable.</remarks>
    public override bool IsDurable(string key) =>
        base.IsDurable(key) && (Assemble is null || base.IsDurable(Pointers + key) || this[Pointers + key] is null);

    public override void Write(string key, SimObject? value)
    {
        if (this[key] != value)
            History.Add((key, this[key]));
        base.Write(key, value);
    }

    public override string ToString() =>
        $"{Name} ({(IsEncrypted ? "encrypted " : "")}{(IsGateway ? "cold " : "")}"
        + $"{(IsBucket ? "bucket" : Tier is null ? "directory" : "container")}{(Tape is null ? "" : " and tape")})";
}
