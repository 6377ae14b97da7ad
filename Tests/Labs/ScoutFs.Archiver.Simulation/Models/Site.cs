using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Models;

/// <summary>The stores and volumes of one archive, and all data that applications have written.</summary>
internal sealed class Site(Scheduler scheduler)
{
    public Scheduler Scheduler { get; } = scheduler;

    public List<SimStore> Stores { get; private init; } = [];

    /// <summary>Stores that no configuration names, but whose data the administrator still keeps.</summary>
    public List<SimStore> Detached { get; } = [];

    public IEnumerable<SimStore> Media => Stores.Concat(Detached);

    /// <summary>By <see cref="SimVolume.Id"/>.</summary>
    public List<SimVolume> Volumes { get; private init; } = [];

    /// <summary>By SHA-256, with and without holes.</summary>
    public Dictionary<string, Content> Contents { get; private init; } = [];

    public SimSecrets Secrets { get; private init; } = new();

    public Site Copy(Scheduler other) => new(other)
    {
        Stores = [.. Stores.Select(store => store.Copy())],
        Volumes = [.. Volumes.Select(volume => volume.Copy(other, volume.Id))],
        Contents = new(Contents),
        Secrets = new() { Files = Secrets.Files },
    };

    /// <summary>Data that no other write has.</summary>
    public Content NewContent(int length, bool hasHole = false)
    {
        byte[] bytes = new byte[length];
        Scheduler.Choices.Fill(bytes);
        if (hasHole)
            bytes.AsSpan(Content.BlockBytes, Content.BlockBytes).Clear();
        var content = new Content(bytes, holes: hasHole ? 0b10 : 0, Contents.Count);
        Contents[Convert.ToHexStringLower(SHA256.HashData(content.Bytes))] = content;
        Contents[Convert.ToHexStringLower(SHA256.HashData(content.Packed))] = content;
        return content;
    }

    /// <summary>Disks that can be told from those of another volume, or else that cannot be compared.</summary>
    public DiskIdentity NewDisks(DiskIdentity? comparable = null)
    {
        string scope = comparable?.Data.Split('-')[0] ?? NewId();
        return new DiskIdentity($"{scope}-{NewId()}", $"{scope}-{NewId()}");

        string NewId() => $"{(uint)Scheduler.Choices.Next():x8}";
    }

    public SimVolume AddVolume()
    {
        Volumes.Add(new SimVolume(Scheduler, Volumes.Count, NewDisks(Volumes.FirstOrDefault()?.Disks)));
        return Volumes[^1];
    }

    public SimVolume AddClone(SimVolume original, bool isComparable)
    {
        var clone = original.Copy(Scheduler, Volumes.Count);
        clone.Disks = NewDisks(isComparable ? original.Disks : null);
        clone.Remount();
        Volumes.Add(clone);
        return clone;
    }
}
