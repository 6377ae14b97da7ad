using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>The files of a volume at a time when all of them were archived.</summary>
internal sealed record Checkpoint(string Number, DateTimeOffset Time, SimVolume Volume)
{
    public string At => $"{Time:yyyy-MM-ddTHH:mm:ss}Z";

    /// <summary>Takes one, in a second in which nothing else happens.</summary>
    public static Checkpoint Take(World world, SimVolume volume)
    {
        var time = world.Scheduler.Now.AddSeconds(2);
        world.Scheduler.Now = time.AddSeconds(2);
        return new(world.Numbers[volume.Id], time, volume.Copy(world.Scheduler, volume.Id));
    }

    /// <summary>The files below a prefix that a restored tree lacks. It may have more, because only a cleaning records
    /// deletions.</summary>
    public IEnumerable<string> ListMissing(string prefix, SimVolume restored, string newPrefix) =>
        from file in Volume.Files
        from path in Volume.PathsOf(file)
        where path.StartsWith(prefix, StringComparison.Ordinal)
        let found = restored.Find(newPrefix + path[prefix.Length..])?.Content
        where found != file.Content
        select $"{path} had {file.Content} at {At}, but came back as {found?.ToString() ?? "nothing"}";
}
