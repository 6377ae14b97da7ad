using System;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Get-ScoutFsStatistics.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsStatistics")]
[OutputType(typeof(VolumeCounter))]
[SameAs("counters")]
[Example("Get-ScoutFsStatistics | Where-Object Value -gt 0", "Show the nonzero counters")]
[Example("Get-ScoutFsStatistics block_cache_* -Volume S:", "Show the counters of the metadata cache")]
public sealed class GetStatisticsCommand : VolumeCmdlet
{
    /// <summary>Which counters.</summary>
    [Parameter(Position = 0, HelpMessage = "Names of counters, with wildcards. Default: all.")]
    [SupportsWildcards]
    public string[] Counter { get; set; } = ["*"];

    /// <inheritdoc/>
    protected override void Run()
    {
        var patterns = Counter.Select(name => WildcardPattern.Get(name, WildcardOptions.IgnoreCase)).ToList();
        foreach (var message in Call("ListCounters", Volume))
        {
            var counters = message["answer"]["counters"].Members
                .Where(counter => patterns.Exists(pattern => pattern.IsMatch(counter.Key)))
                .OrderBy(counter => counter.Key, StringComparer.Ordinal);
            foreach (var counter in counters)
                WriteObject(new VolumeCounter(message["mountPoint"].Text, counter.Key, counter.Value.Number));
        }
    }
}
