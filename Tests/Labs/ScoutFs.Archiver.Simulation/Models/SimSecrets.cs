using System.Collections.Generic;
using System.Collections.Immutable;
using System.IO;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Simulation.Models;

/// <summary>The key files, which all hosts of a site have.</summary>
internal sealed class SimSecrets : SecretFiles
{
    public ImmutableDictionary<string, string> Files { get; set; } = [];

    public static string PathOf(string name) => Path.GetFullPath($"/simulated/keys/{name}");

    public override string? Read(string path, bool isConfigured) => Files.GetValueOrDefault(path);

    // The administrator copies the recovery key of a store to STORE.recovery.
    public override void Create(string path, string text) =>
        Files = Files.Add(path, text).SetItem(path.Split('.') is [var store, _, _] ? $"{store}.recovery" : path, text);
}
