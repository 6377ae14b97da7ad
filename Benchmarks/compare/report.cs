#:property PublishAot=false
#:property IncludeProjectNameInArtifactsPaths=true

// Builds the report of a comparison from the results that `run` saved in a folder:
//
//     dotnet run Benchmarks/compare/report.cs -- FOLDER
//
// FOLDER/figures/NAME.ROUND has one line "figure value unit cpu" per measurement. The report is printed as Markdown
// and saved in FOLDER as report.md and report.json. FOLDER/worst lists the figures to profile.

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
const string Cluster = "cluster";
const string Prototype = "prototype";
const string Device = "device";
const string EarlierCluster = "-" + Cluster;
string[] clusterPeers = ["gluster", "moosefs"];
string[] fusePeers = ["ntfs3g", "bindfs", .. clusterPeers];
(string Name, string Title)[] uncontended =
[
    ("create", "create, files/s"),
    ("stat_again", "stat again, files/s"),
    ("stat_cold", "stat, caches dropped, files/s"),
    ("list", "list their directory, files/s"),
    ("list_long", "`ls -l` again, files/s"),
    ("unlink", "unlink, files/s"),
    ("untar", "untar small files and sync, files/s"),
    ("git_status", "`git status` again, files/s"),
    ("tree_read", "read these, caches dropped, files/s"),
    ("tree_remove", "remove these, files/s"),
    ("stat_deep", "stat of one path of 10 names, calls/s"),
    ("program", "run a copy of bash, runs/s"),
    ("write", "write a large file and sync, MB/s"),
    ("read_cold", "read it, caches dropped, MB/s"),
    ("read_again", "read it again, MB/s"),
    ("reread_4k", "read 32 MiB again by 4 KiB, MB/s"),
    ("reread_128k", "read 200 MiB again by 128 KiB, MB/s"),
    ("random_read", "random reads of 4 KiB/s"),
    ("random_write", "random writes of 4 KiB/s, fsync after 100"),
    ("direct_read", "direct random read of 4 KiB, µs"),
    ("direct_write", "direct random write of 4 KiB, µs"),
];
(string Name, string Title)[] speeds =
[
    .. uncontended,
    ("shared_directory", "two nodes create in one directory, files/s"),
    ("shared_file", "two nodes append to one file, blocks/s"),
    ("separate_files", "two nodes append to a file each, blocks/s"),
];
(string Name, string Title)[] figures = [.. speeds, ("memory", "memory of its processes at the end, MB")];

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
string[] others = [Prototype, .. fusePeers, "ext4", "xfs", Device];
string[] earlier = [.. measured.Names.Except([Ours, Cluster, .. others])];
string[] earlierClusters = [.. earlier.Where(name => name.EndsWith(EarlierCluster, StringComparison.Ordinal))];
string[] earlierMounts = [.. earlier.Except(earlierClusters)];
Target[] targets = [.. Targets()];
string report = string.Join('\n', Markdown()) + "\n";
File.WriteAllText(Path.Combine(folder, "report.md"), report);
File.WriteAllText(Path.Combine(folder, "report.json"), Json().ToJsonString(readable) + "\n");
File.WriteAllLines(
    Path.Combine(folder, "worst"),
    targets.Where(target => target.Subject == Ours).OrderBy(target => target.Share)
        .Select(target => target.Figure).Distinct().Take(3));
Console.Write(report);
return 0;

// The speedup of a subject over a peer, for both durations and rates.
double? Ratio(string figure, string subject, string peer) => measured.Median(
    figure, [subject, peer], pair => measured.IsLowerBetter(figure) ? pair[1] / pair[0] : pair[0] / pair[1]);

double? CpuRatio(string figure)
    => measured.Median(Measurements.CpuOf(figure), [Cluster, Ours], pair => pair[0] / pair[1]);

IEnumerable<Target> Targets()
{
    string[] alone = [.. uncontended.Select(one => one.Name)];
    string[] all = [.. speeds.Select(one => one.Name)];
    return
    [
        .. Speeds(Ours, 0.6, ["ext4"], alone),
        .. Speeds(Ours, 1, fusePeers, alone),
        .. Speeds(Ours, 0.9, [Device], ["read_cold"]),
        .. earlierMounts.SelectMany(peer => Speeds(Ours, 0.95, [peer], alone)),
        .. from figure in alone
           let ratio = CpuRatio(figure)
           where ratio is not null
           select new Target(Cluster, figure, $"CPU time ≤ 1.5 × {Ours}", $"{ratio:F2}", 1.5 / ratio.Value),
        .. Speeds(Cluster, 1, clusterPeers, all),
        .. earlierClusters.SelectMany(peer => Speeds(Cluster, 0.95, [peer], all)),
    ];
}

// A target speedup over the fastest of the given peers, for each figure that was measured.
IEnumerable<Target> Speeds(string subject, double wanted, string[] peers, string[] names)
{
    string[] present = [.. peers.Intersect(measured.Names)];
    string text = (wanted == 1 ? "faster than " : $"≥ {wanted} × ") + string.Join(", ", present);
    foreach (string figure in names)
    {
        string? fastest = present.Where(peer => Ratio(figure, subject, peer) is not null)
            .MinBy(peer => Ratio(figure, subject, peer));
        if (fastest is not null && Ratio(figure, subject, fastest) is { } ratio)
        {
            string reached = present.Length > 1 ? $"{ratio:F2} ({fastest})" : $"{ratio:F2}";
            yield return new(subject, figure, text, reached, ratio / wanted);
        }
    }
}

IEnumerable<string> Markdown()
{
    foreach (string line in Lines("machine"))
        yield return $"- {line}";
    foreach (string line in Lines("faults"))
        yield return $"- **{line}**";
    yield return "";
    yield return "Medians of all rounds. Parentheses give the speedup of the first column: above 1, it is faster.";
    foreach (string line in SpeedTable(Ours, [.. earlierMounts, .. others]))
        yield return line;
    foreach (string line in SpeedTable(Cluster, [Ours, .. earlierClusters, .. clusterPeers]).Concat(CpuTable()))
        yield return line;
    yield return "";
    yield return Row(["Target", "Met", "Missed"]);
    yield return "|---|---|---|";
    foreach (var group in targets.GroupBy(target => $"{target.Subject}: {target.Wanted}"))
    {
        string[] missed = [.. group.Where(one => one.Share < 1).Select(one => $"{one.Figure} {one.Reached}")];
        yield return Row([group.Key, $"{group.Count() - missed.Length} of {group.Count()}", string.Join(", ", missed)]);
    }
}

IEnumerable<string> SpeedTable(string subject, string[] candidates)
{
    string[] peers = [.. candidates.Intersect(measured.Names)];
    return Table(
        ["", subject, .. peers],
        from one in figures
        where measured.Has(one.Name, subject)
        select (string[])
        [
            one.Title, Number(measured.Median(one.Name, subject)),
            .. peers.Select(peer => Cell(one.Name, subject, peer)),
        ]);
}

IEnumerable<string> CpuTable()
{
    string[] peers = [.. measured.Names.Intersect([Ours, Cluster, Prototype, .. earlier, .. clusterPeers])];
    return Table(
        ["CPU time of caller and daemons, µs per file, call, block or MB", $"{Cluster} / {Ours}", .. peers],
        from one in speeds
        let cpu = Measurements.CpuOf(one.Name)
        where peers.Any(peer => measured.Has(cpu, peer))
        select (string[])
            [one.Name, Number(CpuRatio(one.Name)), .. peers.Select(peer => Number(measured.Median(cpu, peer)))]);
}

// Nothing if there are no rows.
string[] Table(string[] heads, IEnumerable<string[]> rows) => rows.Select(Row).ToArray() is [_, ..] lines
    ? ["", Row(heads), "|" + string.Concat(heads.Select(_ => "---|")), .. lines]
    : [];

string Row(string[] cells) => $"| {string.Join(" | ", cells)} |";

string[] Lines(string name)
    => File.Exists(Path.Combine(folder, name)) ? File.ReadAllLines(Path.Combine(folder, name)) : [];

string Cell(string figure, string subject, string peer)
    => Number(measured.Median(figure, peer)) + (Ratio(figure, subject, peer) is { } ratio ? $" ({ratio:F2})" : "");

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
            ["ratio"] = Ratio(one.Name, Ours, peer),
            ["cpu_us"] = measured.Median(Measurements.CpuOf(one.Name), peer),
            ["rounds"] = new JsonArray([.. measured.Rounds(one.Name, peer).Select(value => JsonValue.Create(value))]),
        }))))),
    ["targets"] = new JsonArray([.. targets.Select(target => new JsonObject
    {
        ["subject"] = target.Subject,
        ["figure"] = target.Figure,
        ["wanted"] = target.Wanted,
        ["reached"] = target.Reached,
        ["verdict"] = target.Verdict,
    })]),
};

/// <summary>The target for one figure of scoutfs.</summary>
/// <param name="Subject">The standalone mount or the cluster.</param>
/// <param name="Figure">The name of the figure.</param>
/// <param name="Wanted">The target.</param>
/// <param name="Reached">The result in the same terms.</param>
/// <param name="Share">The result divided by the target, which is met at 1 or more.</param>
internal sealed record Target(string Subject, string Figure, string Wanted, string Reached, double Share)
{
    public string Verdict => Share >= 1 ? "met" : "missed";
}

/// <summary>The figures of all rounds.</summary>
internal sealed class Measurements
{
    private readonly Dictionary<(string Figure, string Peer), SortedDictionary<int, double>> _values = [];
    private readonly HashSet<string> _rates = [];

    /// <summary>Reads a folder of files NAME.ROUND. Lines other than "figure value unit [cpu]" are comments.</summary>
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
                Add(words[0], peer, round, value);
                if (words[2].EndsWith("/s", StringComparison.Ordinal))
                    _ = _rates.Add(words[0]);
                if (words.Length > 3)
                    Add(CpuOf(words[0]), peer, round, double.Parse(words[3], CultureInfo.InvariantCulture));
            }
        }
    }

    /// <summary>Everything that was measured, in alphabetical order.</summary>
    public IEnumerable<string> Names => _values.Keys.Select(key => key.Peer).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Whether less is better: times and memory, in contrast to rates.</summary>
    public bool IsLowerBetter(string figure) => !_rates.Contains(figure);

    /// <summary>The name under which the CPU time of a figure is found.</summary>
    public static string CpuOf(string figure) => $"{figure} cpu";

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

    private void Add(string figure, string peer, int round, double value)
    {
        if (!_values.TryGetValue((figure, peer), out var rounds))
            _values.Add((figure, peer), rounds = []);
        rounds[round] = value;
    }
}
