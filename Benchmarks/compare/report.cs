#:property PublishAot=false
#:property IncludeProjectNameInArtifactsPaths=true

// Builds the report of a comparison from the results that `run` saved in a folder:
//
//     dotnet run Benchmarks/compare/report.cs -- FOLDER
//
// FOLDER/figures/NAME.ROUND has one line "figure value unit" per measurement. The report is printed as Markdown and
// saved in FOLDER as report.md and report.json. FOLDER/worst lists the figures to profile.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;

const string Ours = "scoutfs";
const string Prototype = "prototype";
const string Device = "device";
const string Before = "before";
string[] fusePeers = ["ntfs3g", "bindfs", "gluster", "moosefs"];
(string Name, string Title)[] figures =
[
    ("create_per_s", "create, files/s"),
    ("stat_warm_per_s", "stat again, files/s"),
    ("stat_cold_per_s", "stat, caches dropped, files/s"),
    ("unlink_per_s", "unlink, files/s"),
    ("readdir_s", "list their directory, s"),
    ("untar_sync_s", "untar small files and sync, s"),
    ("tree_read_cold_s", "read these, caches dropped, s"),
    ("rmtree_s", "remove these, s"),
    ("seq_write_MBps", "write a large file and sync, MB/s"),
    ("seq_write_4deep_MBps", "write, 4 MiB in flight, MB/s"),
    ("seq_read_cold_MBps", "read it, caches dropped, MB/s"),
    ("seq_read_4deep_MBps", "read, 4 MiB in flight, MB/s"),
    ("seq_read_warm_MBps", "read it again, MB/s"),
    ("rand_read4k_iops", "random reads of 4 KiB/s"),
    ("rand_write4k_iops", "random writes of 4 KiB/s, fsync after 100"),
    ("rand_read4k_p50_us", "direct random read of 4 KiB, µs"),
    ("rand_write4k_p50_us", "direct random write of 4 KiB, µs"),
    ("rss_MB", "memory of its processes at the end, MB"),
];

if (args is not [string folder] || !Directory.Exists(Path.Combine(folder, "figures")))
{
    Console.Error.WriteLine("There are no measurements yet: Benchmarks/compare/run makes them, and then this report.");
    return 1;
}

var readable = new JsonSerializerOptions
{
    WriteIndented = true,
    Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
};
var measured = new Measurements(Path.Combine(folder, "figures"));
string[] columns = [Before, Prototype, .. fusePeers, "ext4", "xfs", Device];
string[] peers = [.. columns.Where(peer => measured.Names.Contains(peer))];
Target[] targets = [.. Targets()];
string report = string.Join('\n', Markdown()) + "\n";
File.WriteAllText(Path.Combine(folder, "report.md"), report);
File.WriteAllText(Path.Combine(folder, "report.json"), Json().ToJsonString(readable) + "\n");
File.WriteAllLines(
    Path.Combine(folder, "worst"),
    targets.Where(target => target.Share is not null).OrderBy(target => target.Share)
        .Select(target => target.Figure).Distinct().Take(3));
Console.Write(report);
return 0;

// The speedup of scoutfs over a peer, for both durations and rates.
double? Ratio(string figure, string peer) => measured.Median(
    figure, [Ours, peer], pair => Measurements.IsLowerBetter(figure) ? pair[1] / pair[0] : pair[0] / pair[1]);

IEnumerable<Target> Targets()
{
    string[] files = ["create_per_s", "stat_warm_per_s", "stat_cold_per_s", "unlink_per_s"];
    foreach (string figure in files)
        yield return Speed(figure, 0.7, [Prototype]);
    foreach (string figure in (string[])[.. files, "readdir_s", "untar_sync_s", "tree_read_cold_s"])
        yield return Speed(figure, 1, fusePeers);
    yield return Speed("untar_sync_s", 0.5, ["ext4"]);
    foreach (string figure in (string[])["seq_write_MBps", "seq_read_cold_MBps"])
    {
        double? share = measured.Median(figure, [Ours, Device, Prototype], all => all[0] / Math.Min(all[1], all[2]));
        yield return new(figure, "≥ 0.8 × the lower of device and prototype", $"{share:F2}", share / 0.8);
    }

    // Not for writes: a filesystem may complete those before they reach the device.
    const string Read = "rand_read4k_p50_us";
    double? added = measured.Median(Read, [Ours, Device], pair => pair[0] - pair[1]);
    double? part = added is { } us ? 60 / Math.Max(us, 1) : null;
    yield return new(Read, "≤ 60 µs more than the device", $"{added:F0}", part);
}

// A target speedup over the fastest of the given peers, some of which may not have been measured.
Target Speed(string figure, double wanted, string[] others)
{
    string[] present = [.. others.Where(peer => Ratio(figure, peer) is not null)];
    double? reached = present.Min(peer => Ratio(figure, peer));
    string names = string.Join(", ", present.Length == 0 ? others : present);
    string text = wanted == 1 ? $"faster than {names}" : $"≥ {wanted} × {names}";
    return new(figure, text, $"{reached:F2}", reached / wanted);
}

string Title(string figure) => figures.Single(one => one.Name == figure).Title;

IEnumerable<string> Markdown()
{
    foreach (string line in Lines("machine"))
        yield return $"- {line}";
    foreach (string line in Lines("faults"))
        yield return $"- **{line}**";
    yield return "";
    yield return "Medians of all rounds; parentheses give the speedup of scoutfs: above 1, it is faster.";
    yield return "";
    yield return $"| | {Ours} | {string.Join(" | ", peers)} |";
    yield return $"|---|{string.Concat(Enumerable.Repeat("---|", peers.Length + 1))}";
    foreach (var (figure, title) in figures.Where(one => measured.Names.Any(peer => measured.Has(one.Name, peer))))
    {
        string cells = string.Join(" | ", peers.Select(peer => Cell(figure, peer)));
        yield return $"| {title} | {Number(measured.Median(figure, Ours))} | {cells} |";
    }

    yield return "";
    yield return "| Target | | Reached | |";
    yield return "|---|---|---|---|";
    foreach (var target in targets)
    {
        string verdict = target.Share < 1 ? $"**{target.Verdict}**" : target.Verdict;
        yield return $"| {Title(target.Figure)} | {target.Wanted} | {target.Reached} | {verdict} |";
    }
}

string[] Lines(string name)
    => File.Exists(Path.Combine(folder, name)) ? File.ReadAllLines(Path.Combine(folder, name)) : [];

string Cell(string figure, string peer)
    => Number(measured.Median(figure, peer)) + (Ratio(figure, peer) is { } ratio ? $" ({ratio:F2})" : "");

// Three significant digits, with thousands separators.
string Number(double? value) => value switch
{
    null => "–",
    >= 1000 => Rounded(value.Value).ToString("N0", new NumberFormatInfo { NumberGroupSeparator = " " }),
    >= 100 => $"{value:F0}",
    >= 10 => $"{value:F1}",
    _ => $"{value:F2}",
};

double Rounded(double value)
{
    double unit = Math.Pow(10, Math.Floor(Math.Log10(value)) - 2);
    return Math.Round(value / unit) * unit;
}

JsonObject Json() => new()
{
    ["machine"] = new JsonArray([.. Lines("machine").Select(line => JsonValue.Create(line))]),
    ["faults"] = new JsonArray([.. Lines("faults").Select(line => JsonValue.Create(line))]),
    ["figures"] = new JsonObject(figures.Select(one => KeyValuePair.Create(one.Name, (JsonNode?)new JsonObject(
        from peer in measured.Names
        where measured.Has(one.Name, peer)
        select KeyValuePair.Create(peer, (JsonNode?)new JsonObject
        {
            ["median"] = measured.Median(one.Name, peer),
            ["ratio"] = Ratio(one.Name, peer),
            ["rounds"] = new JsonArray([.. measured.Rounds(one.Name, peer).Select(value => JsonValue.Create(value))]),
        }))))),
    ["targets"] = new JsonArray([.. targets.Select(target => new JsonObject
    {
        ["figure"] = target.Figure,
        ["wanted"] = target.Wanted,
        ["reached"] = target.Reached,
        ["verdict"] = target.Verdict,
    })]),
};

/// <summary>The target for one figure of scoutfs.</summary>
/// <param name="Figure">The name of the figure.</param>
/// <param name="Wanted">The target.</param>
/// <param name="Reached">The result in the same terms, or empty if it was not measured.</param>
/// <param name="Share">The result divided by the target, which is met at 1 or more. Null if not measured.</param>
internal sealed record Target(string Figure, string Wanted, string Reached, double? Share)
{
    public string Verdict => Share switch { null => "not measured", >= 1 => "met", _ => "missed" };
}

/// <summary>The figures of all rounds.</summary>
internal sealed class Measurements
{
    private readonly Dictionary<(string Figure, string Peer), SortedDictionary<int, double>> _values = [];

    /// <summary>Reads a folder of files NAME.ROUND. Lines other than "figure value unit" are comments.</summary>
    public Measurements(string folder)
    {
        foreach (string path in Directory.EnumerateFiles(folder))
        {
            string peer = Path.GetFileNameWithoutExtension(path);
            int round = int.Parse(Path.GetExtension(path)[1..], CultureInfo.InvariantCulture);
            foreach (string line in File.ReadLines(path))
            {
                string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
                if (words.Length < 3 || !double.TryParse(words[1], CultureInfo.InvariantCulture, out double value))
                    continue;
                if (!_values.TryGetValue((words[0], peer), out var rounds))
                    _values.Add((words[0], peer), rounds = []);
                rounds[round] = value;
            }
        }
    }

    /// <summary>Everything that was measured, in alphabetical order.</summary>
    public IEnumerable<string> Names => _values.Keys.Select(key => key.Peer).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Whether less is better: times and memory, in contrast to rates.</summary>
    public static bool IsLowerBetter(string figure)
        => !figure.EndsWith("_per_s", StringComparison.Ordinal)
            && (figure.EndsWith("_s", StringComparison.Ordinal) || figure.EndsWith("_us", StringComparison.Ordinal)
                || figure.EndsWith("_MB", StringComparison.Ordinal));

    public bool Has(string figure, string peer) => _values.ContainsKey((figure, peer));

    public IEnumerable<double> Rounds(string figure, string peer) => _values[(figure, peer)].Values;

    public double? Median(string figure, string peer) => Median(figure, [peer], values => values[0]);

    /// <summary>The median of a value computed per round from several peers, so that slow noise affects all of them
    /// equally. Null if no round has all of them.</summary>
    public double? Median(string figure, string[] peers, Func<double[], double> compute)
    {
        if (!peers.All(peer => Has(figure, peer)))
            return null;
        var rounds = peers.Select(peer => _values[(figure, peer)]).ToArray();
        double[] results =
        [
            .. rounds[0].Keys.Where(round => rounds.All(values => values.ContainsKey(round)))
                .Select(round => compute([.. rounds.Select(values => values[round])])).Order(),
        ];
        int middle = results.Length / 2;
        return results.Length == 0 ? null
            : results.Length % 2 == 1 ? results[middle]
            : (results[middle - 1] + results[middle]) / 2;
    }
}
