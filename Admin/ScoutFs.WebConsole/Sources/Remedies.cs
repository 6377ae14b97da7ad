using System.Linq;
using ScoutFs.WebConsole.Models;
using ScoutFs.WebConsole.Readings;

namespace ScoutFs.WebConsole.Sources;

/// <summary>The command that fixes or explains each kind of problem.</summary>
/// <remarks>It is never taken from the message, which may contain a file name that a user has chosen.</remarks>
public static class Remedies
{
    /// <summary>The command line for a problem.</summary>
    public static string Of(Problem problem, VolumeView volume)
    {
        string[] mount = volume.Node?.MountPoint is { } working ? [working] : [];
        string[] own = volume.Nodes.Any(node => node.MountPoint == problem.Subject) ? [problem.Subject] : [];
        return problem.Code switch
        {
            "voter-missing" => Shell.Join(["scoutfs", "cluster", "sessions", .. mount]),
            "recall-waiting" => Shell.Join(["scoutfs", "recalls", .. mount]),
            "metadata-corrupt" => Shell.Join(["scoutfs", "scrub", "status", .. own]),
            "certificate-expiring" => Shell.Join(["scoutfs", "cluster", "renew", .. own]),
            _ when volume.Archiver is not null && WordsOf(problem) is { } words => volume.ArchiverCommand(words).Text,
            _ => Shell.Join(["scoutfs", "status", .. own]),
        };
    }

    private static string[]? WordsOf(Problem problem) => problem.Code switch
    {
        "fence-pending" or "mount-isolated" or "metadata-full" or "mount" or "volume-unavailable" => null,
        "writes-lost" or "id-map-stale" or "id-map-domain" => null,
        "archive-damaged" or "catalogue-gap" or "check-needed" or "scrub-overdue" or "store-unsafe" => ["verify"],
        "store-full" or "cleaning-overdue" => ["clean"],
        "archiver-dead" or "archiver-stopped" or "store-rolled-back" => ["run"],
        "volume-full" or "archiving-overdue" => ["run", "--dry-run"],
        "files-damaged" => ["compare", "--marked"],
        "cartridge-needed" => ["tape", "import"],
        "tape" => ["tape", "drives"],
        "rule-folder-missing" or "rule-conflict" or "rule-unknown" => ["policy", "list"],
        "quota-uncounted" => ["quota", "list"],
        _ => ["status"],
    };
}
