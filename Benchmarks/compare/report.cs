#:property PublishAot=false
#:property IncludeProjectNameInArtifactsPaths=true

// Builds the report of a comparison from the results that `run` saved in a folder:
//
//     dotnet run Benchmarks/compare/report.cs -- FOLDER [PAGE SECTION]
//
// FOLDER/figures/NAME.ROUND has one line "figure value unit cpu" per measurement. The report is printed as Markdown
// and saved in FOLDER as report.md and report.json. FOLDER/worst lists the figures to profile. In PAGE,
// the report replaces the text between "<!-- begin SECTION -->" and "<!-- end SECTION -->". If other cluster
// filesystems were measured, comparison.svg is written beside PAGE.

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
const string OldKernelCluster = "cluster61";
const string Prototype = "prototype";
const string Device = "device";
const string Xfs = "xfs";
const string ClusterSuffix = "-" + Cluster;
string[] windows = ["windows", "windows-cluster"];
string[] frontEnds = [Ours, Cluster, .. windows];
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
(string Name, string Title)[] delayed =
[
    ("small", "create 4 KiB files, files/s"),
    ("small_beside", "the same beside an fsync loop"),
    ("small_beside.loop", "that loop, files/s"),
    ("fsync_1", "create and fsync, 1 thread, files/s"),
    ("fsync_16", "create and fsync, 16 threads, files/s"),
    ("stream_write", "write one stream, MiB/s"),
    ("stream_beside", "the same beside an fsync loop"),
    ("stream_beside.loop", "that loop, files/s"),
    ("streams", "write 8 streams, MiB/s"),
    ("streams_beside", "8 streams beside an fsync loop, MiB/s"),
    ("streams_beside.loop", "that loop, files/s"),
    ("stream_read", "read one stream by 1 MiB, MiB/s"),
    ("read_64k", "read by 64 KiB, MiB/s"),
    ("read_64k_rw", "the same, opened for writing too"),
    ("read_direct", "direct reads of 16 MiB, MiB/s"),
    ("small_cold", "cold small files in directory order, files/s"),
    ("own_folders", "2 nodes create in their own folders, files/s"),
    ("folder_2", "2 nodes create in one folder"),
    ("folder_3", "3 nodes create in one folder"),
    ("watched", "write a stream that another node stats, MiB/s"),
    ("watched.stat", "that node, calls/s"),
    ("opened", "write a stream that another node has open, MiB/s"),
    ("growing", "write a stream that another node reads, MiB/s"),
    ("growing.reader", "that reader"),
    ("growing_paced", "the same writer at 100 MiB/s"),
    ("growing_paced.lag", "its reader's longest lag, ms"),
    ("extents", "8 concurrent writers, extents per GiB"),
];
string[] streamWrites = ["stream_write", "streams"];
string[] streamReads = ["stream_read", "read_64k", "read_64k_rw", "read_direct"];

if (args is not [string folder, ..] || !Directory.Exists(Path.Combine(folder, "figures")))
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
string[] others = [Prototype, .. fusePeers, "ext4", Xfs, Device];
string[] earlier = [.. measured.Names.Except([.. frontEnds, OldKernelCluster, .. others])];
string[] earlierClusters = [.. earlier.Where(IsCluster)];
string[] earlierMounts = [.. earlier.Except(earlierClusters)];
Target[] targets = [.. Targets()];
Target[] delayedTargets = [.. frontEnds.SelectMany(DelayedTargets)];
string report = string.Join('\n', Markdown(isBrief: false)) + "\n";
File.WriteAllText(Path.Combine(folder, "report.md"), report);
File.WriteAllText(Path.Combine(folder, "report.json"), Json().ToJsonString(readable) + "\n");
File.WriteAllLines(
    Path.Combine(folder, "worst"),
    targets.Where(target => target.Subject == Ours).OrderBy(target => target.Share)
        .Select(target => target.Figure).Distinct().Take(3));
Console.Write(report);
return args is [_, string page, string section] ? Publish(page, section) : 0;

int Publish(string path, string name)
{
    string[] lines = File.ReadAllLines(path);
    int begin = Array.IndexOf(lines, $"<!-- begin {name} -->"), end = Array.IndexOf(lines, $"<!-- end {name} -->");
    if (begin < 0 || end < begin)
    {
        Console.Error.WriteLine($"{path} has no tables for {name}.");
        return 1;
    }

    File.WriteAllLines(path, [.. lines[..(begin + 1)], "", .. Markdown(isBrief: true), "", .. lines[end..]]);
    if (clusterPeers.Intersect(measured.Names).Any())
        File.WriteAllLines(Path.Combine(Path.GetDirectoryName(path)!, "comparison.svg"), Chart());
    return 0;
}

// One row for each line. A marker shows a peer's speed as a share of the fastest, on a logarithmic axis.
IEnumerable<string> Chart()
{
    const int Left = 280, Decade = 140, Decades = 4, Top = 60, RowHeight = 22, Right = Left + (Decade * Decades);
    (string Peer, string Color, string Shape)[] styles =
    [
        (Xfs, "#777777", "M-1.5,-7h3v14h-3z"),
        (Ours, "#56b4e9", "M-5,0a5,5 0 1 0 10,0a5,5 0 1 0 -10,0z"),
        (Cluster, "#0072b2", "M-5,-5h10v10h-10z"),
        (OldKernelCluster, "#009e73", "M0,-6l6,6l-6,6l-6,-6z"),
        ("moosefs", "#e69f00", "M0,-6l6,11h-12z"),
        ("gluster", "#d55e00", "M0,6l6,-11h-12z"),
    ];
    var shown = styles.Where(style => measured.Names.Contains(style.Peer)).ToArray();
    var rows = speeds.Where(line => shown.Any(style => measured.Has(line.Name, style.Peer))).ToArray();
    int bottom = Top + (rows.Length * RowHeight), width = Right + 40, height = bottom + 45;
    yield return $"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {width} {height}' width='{width}'";
    yield return "  font-family='sans-serif' font-size='12'>";
    yield return $"<rect width='{width}' height='{height}' fill='white'/>";
    foreach (var (index, style) in shown.Index())
    {
        yield return Marker(style, Left + (index * 95), 24);
        yield return Label(Left + (index * 95) + 10, 28, "start", style.Peer);
    }

    for (int decade = 0; decade <= Decades; decade++)
    {
        int x = Right - (decade * Decade);
        yield return $"<path d='M{x},{Top - 12}V{bottom - 8}' stroke='#bbbbbb'/>";
        yield return Label(x, bottom + 8, "middle", $"{100 / Math.Pow(10, decade):0.##} %");
    }

    yield return Label((Left + Right) / 2, bottom + 32, "middle", "Speed as a share of the fastest; right is better");
    foreach (var (index, (name, title)) in rows.Index())
    {
        int y = Top + (index * RowHeight);
        var present = shown.Where(style => Shown(name, style.Peer) > 0).ToArray();
        yield return Label(Left - 12, y + 4, "end", title.Replace("`", "", StringComparison.Ordinal));
        yield return $"<path d='M{Left},{y}H{Right}' stroke='#e8e8e8'/>";
        foreach (var style in present)
        {
            double share = present.Min(other => Ratio(name, style.Peer, other.Peer)!.Value);
            yield return Marker(style, Right + (int)(Math.Max(Math.Log10(share), -Decades) * Decade), y);
        }
    }

    yield return "</svg>";

    static string Label(int x, int y, string anchor, string text) =>
        $"<text x='{x}' y='{y}' text-anchor='{anchor}'>{text}</text>";

    static string Marker((string Peer, string Color, string Shape) style, int x, int y) =>
        $"<path transform='translate({x},{y})' d='{style.Shape}' fill='{style.Color}' opacity='0.85'/>";
}

bool IsCluster(string peer) => peer == Cluster || peer.EndsWith(ClusterSuffix, StringComparison.Ordinal);

// The median as the tables show it. Ratios are computed from these values, so that they agree with the cells.
double? Shown(string figure, string peer) => measured.Median(figure, peer) is { } value ? Rounded(value) : null;

// Not rounded, so that 0.498 misses a target of 0.5. Null if a cell is missing or the divisor is zero.
double? Quotient(double? dividend, double? divisor)
    => dividend is { } above && divisor is > 0 and { } below ? above / below : null;

// The speedup of a subject over a peer, for both durations and rates.
double? Ratio(string figure, string subject, string peer) => measured.IsLowerBetter(figure)
    ? Quotient(Shown(figure, peer), Shown(figure, subject))
    : Quotient(Shown(figure, subject), Shown(figure, peer));

double? CpuRatio(string figure)
    => Quotient(Shown(Measurements.CpuOf(figure), Cluster), Shown(Measurements.CpuOf(figure), Ours));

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

// The targets of one front end on the lines that need --latency.
IEnumerable<Target> DelayedTargets(string subject)
{
    var rates = delayed.Select(one => one.Name).Where(name => !measured.IsLowerBetter(name) && !name.Contains('.'));
    string[] builds = subject == Ours ? earlierMounts : subject == Cluster ? earlierClusters : [];
    double? written = Shown("growing", subject), read = Shown("growing.reader", subject);
    Target?[] all =
    [
        .. from alone in (string[])["small", "streams"]
           let ratio = Quotient(Shown(alone + "_beside", subject), Shown(alone, subject))
           select AtLeast(alone + "_beside", "≥ 0.6 of the rate alone", ratio, 0.6),
        .. from figure in (string[])["fsync_1", "fsync_16"]
           let wanted = IsCluster(subject) ? 0.5 : 0.7
           select AtLeast(figure, "≥ 0.7 of XFS, 0.5 in a cluster", Ratio(figure, subject, Xfs), wanted),
        .. streamWrites.Select(figure => Streaming(figure, "stream_write")),
        .. streamReads.Select(figure => Streaming(figure, "stream_read")),
        AtLeast("small_cold", "≥ 5 × XFS", Ratio("small_cold", subject, Xfs), 5),
        AtMost("extents", "≤ 16 per GiB", Shown("extents", subject), 16),
        .. from figure in (string[])["folder_2", "folder_3"]
           from target in (Target?[])
           [
               AtLeast(figure, "≥ 0.5 of one node", Quotient(Shown(figure, subject), Shown("small", subject)), 0.5),
               AtMost(figure, "no call above 500 ms", Shown(figure + ".max", subject), 500),
               AtLeast(figure, "each node ≥ 0.5 of its share", Shown(figure + ".share", subject), 0.5),
           ]
           select target,
        AtLeast("growing", "reader ≥ 0.9 of the writer", Quotient(read, written), 0.9),
        AtLeast("growing", "both ≥ 0.9 of one stream", Quotient(read + written, Shown("stream_write", subject)), 0.9),
        AtMost("growing_paced", "lag ≤ 1000 ms", Shown("growing_paced.lag", subject), 1000),
        .. from figure in (string[])["stream_beside.loop", "streams_beside.loop"]
           from target in (Target?[])
           [
               AtLeast(figure, "≥ 0.5 of XFS", Ratio(figure, subject, Xfs), 0.5),
               AtMost(figure, "p99 ≤ 100 ms", Shown(figure + ".p99", subject), 100),
           ]
           select target,
        windows.Contains(subject)
            ? null
            : AtMost("small", $"CPU time ≤ 1.5 × {Prototype}", Ratio("small.cpu", Prototype, subject), 1.5),
        AtMost("all", "spread ≤ 15 %", delayed.Max(one => measured.Spread(one.Name, subject)), 15),
        .. from build in builds
           from figure in rates
           let text = $"≥ 0.95 × {(subject == Ours ? build : build[..^ClusterSuffix.Length])}"
           select AtLeast(figure, text, Ratio(figure, subject, build), 0.95),
    ];
    return all.OfType<Target>();

    Target? AtLeast(string figure, string text, double? ratio, double wanted)
        => ratio is { } reached ? new(subject, figure, text, $"{reached:F2}", reached / wanted) : null;

    Target? AtMost(string figure, string text, double? value, double wanted)
        => value is { } reached ? new(subject, figure, text, Number(reached), wanted / Math.Max(reached, 0.01)) : null;

    Target? Streaming(string figure, string deviceFigure)
        => AtLeast(figure, "≥ 0.9 of the device", Quotient(Shown(figure, subject), Shown(deviceFigure, Device)), 0.9);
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

// The brief form, which is published, has only the host and the measured speeds.
IEnumerable<string> Markdown(bool isBrief)
{
    foreach (string line in Lines("machine").Where(line => !isBrief || line.Split(':')[0] != "Commit"))
        yield return $"- {line}";
    foreach (string line in Lines("faults"))
        yield return $"- **{line}**";
    string[] details =
    [
        .. SpeedTable(Ours, [.. earlierMounts, .. others]),
        .. SpeedTable(Cluster, [.. earlierClusters, .. clusterPeers]),
        .. CpuTable(),
        .. Table(
            ["Target", "Met", "Missed"],
            from target in targets
            group target by $"{target.Subject}: {target.Wanted}" into all
            let missed = all.Where(one => one.Share < 1).Select(one => $"{one.Figure} {one.Reached}").ToArray()
            select (string[])[all.Key, $"{all.Count() - missed.Length} of {all.Count()}", string.Join(", ", missed)]),
    ];
    foreach (string line in DelayedTables(isBrief).Concat(isBrief ? MedianTable() : details))
        yield return line;
}

string[] DelayedTables(bool isBrief)
{
    string[] peers = [Device, Prototype, Xfs, .. frontEnds, .. earlier];
    string[] subjects = [.. frontEnds.Intersect(delayedTargets.Select(target => target.Subject))];
    string[] kinds = ["reads", "writes", "flushes"];
    string[] brief = PeerTable(["Line", "Workload"], "", WithSpread);
    return isBrief ? brief :
    [
        .. brief,
        .. Table(
            ["Line", "Target", .. subjects],
            from target in delayedTargets
            group target by (target.Figure, target.Wanted) into row
            select (string[])
            [
                $"`{row.Key.Figure}`", row.Key.Wanted,
                .. subjects.Select(subject => row.FirstOrDefault(one => one.Subject == subject) is { } one
                    ? one.Reached + (one.Share < 1 ? " **missed**" : "")
                    : "–"),
            ]),
        .. PeerTable(["CPU time, µs per file or ms per GiB"], ".cpu", (name, peer) => Value(name + ".cpu", peer)),
        .. PeerTable(["p99 latency of a call or file, ms"], ".p99", (name, peer) => Value(name + ".p99", peer)),
        .. PeerTable(
            ["Device reads / writes / flushes per file or MiB"],
            ".reads",
            (name, peer) => string.Join(" / ", kinds.Select(kind => Value($"{name}.{kind}", peer)))),
        .. PeerTable(
            ["Mount-wide lock held"],
            ".lock",
            (name, peer) => $"{Value(name + ".lock", peer)} %"
                + (measured.Has(name + ".lock_gib", peer) ? $", {Value(name + ".lock_gib", peer)} ms per GiB" : "")),
    ];

    string Value(string figure, string peer) => Number(measured.Median(figure, peer));

    // The lines and peers that have a figure with this suffix. A second heading is that of the lines' titles.
    string[] PeerTable(string[] heads, string suffix, Func<string, string, string> cell)
    {
        string[] present = [.. peers.Where(peer => delayed.Any(one => measured.Has(one.Name + suffix, peer)))];
        return Table(
            [.. heads, .. present],
            from one in delayed
            where present.Any(peer => measured.Has(one.Name + suffix, peer))
            select (string[])
            [
                .. new[] { $"`{one.Name}`", one.Title }.Take(heads.Length),
                .. present.Select(peer => measured.Has(one.Name + suffix, peer) ? cell(one.Name, peer) : "–"),
            ]);
    }
}

string WithSpread(string figure, string peer)
    => Number(measured.Median(figure, peer)) + (measured.Spread(figure, peer) is { } spread ? $"±{spread:F0}%" : "");

string[] MedianTable()
{
    string[] all = [Ours, Cluster, OldKernelCluster, .. earlier, .. others];
    string[] peers = [.. all.Where(peer => figures.Any(one => measured.Has(one.Name, peer)))];
    return Table(
        ["", .. peers],
        from one in figures
        where peers.Any(peer => measured.Has(one.Name, peer))
        select (string[])[one.Title, .. peers.Select(peer => Marked(one.Name, peer))]);

    string Marked(string figure, string peer) =>
        peer is Cluster or OldKernelCluster && clusterPeers.Any(other => Ratio(figure, peer, other) < 1)
            ? $"**{WithSpread(figure, peer)}**"
            : WithSpread(figure, peer);
}

IEnumerable<string> SpeedTable(string subject, string[] candidates)
{
    string[] peers = [.. candidates.Where(peer => figures.Any(one => measured.Has(one.Name, peer)))];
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
string Number(double? value) => (value is null ? value : Rounded(value.Value)) switch
{
    null => "–",
    0 => "0",
    >= 100 and double large => large.ToString("N0", new NumberFormatInfo { NumberGroupSeparator = " " }),
    >= 10 and double medium => $"{medium:F1}",
    >= 1 and double small => $"{small:F2}",
    double tiny => $"{tiny:F3}",
};

double Rounded(double value)
{
    if (value < 1)
        return Math.Round(value, 3);
    double unit = Math.Pow(10, Math.Floor(Math.Log10(value)) - 2);
    return Math.Round(value / unit) * unit;
}

JsonObject Json() => new()
{
    ["machine"] = new JsonArray([.. Lines("machine").Select(line => JsonValue.Create(line))]),
    ["faults"] = new JsonArray([.. Lines("faults").Select(line => JsonValue.Create(line))]),
    ["figures"] = new JsonObject(measured.Figures.Select(name => KeyValuePair.Create(name, (JsonNode?)new JsonObject(
        from peer in measured.Names
        where measured.Has(name, peer)
        select KeyValuePair.Create(peer, (JsonNode?)new JsonObject
        {
            ["median"] = measured.Median(name, peer),
            ["spread_percent"] = measured.Spread(name, peer),
            ["ratio"] = Ratio(name, Ours, peer) is { } ratio ? Math.Round(ratio, 2) : null,
            ["cpu_us"] = measured.Median(Measurements.CpuOf(name), peer),
            ["rounds"] = new JsonArray([.. measured.Rounds(name, peer).Select(value => JsonValue.Create(value))]),
        }))))),
    ["targets"] = new JsonArray([.. targets.Concat(delayedTargets).Select(target => new JsonObject
    {
        ["subject"] = target.Subject,
        ["figure"] = target.Figure,
        ["wanted"] = target.Wanted,
        ["reached"] = target.Reached,
        ["verdict"] = target.Verdict,
    })]),
};

/// <summary>The target for one figure of scoutfs.</summary>
/// <param name="Subject">The peer that is judged.</param>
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

    /// <summary>All figures except CPU times, in alphabetical order.</summary>
    public IEnumerable<string> Figures =>
        _values.Keys.Select(key => key.Figure).Where(name => !name.Contains(' ')).Distinct().Order();

    /// <summary>Whether less is better: times and memory, in contrast to rates.</summary>
    public bool IsLowerBetter(string figure) => !_rates.Contains(figure);

    /// <summary>The name under which the CPU time of a figure is found.</summary>
    public static string CpuOf(string figure) => $"{figure} cpu";

    public bool Has(string figure, string peer) => _values.ContainsKey((figure, peer));

    public IEnumerable<double> Rounds(string figure, string peer) => _values[(figure, peer)].Values;

    /// <summary>The median of all rounds; null if there is none.</summary>
    public double? Median(string figure, string peer) => Has(figure, peer) ? Quantile(figure, peer, 0.5) : null;

    /// <summary>How far the middle half of the rounds is from the median at most, in percent; null with fewer than
    /// three rounds.</summary>
    public double? Spread(string figure, string peer)
        => Median(figure, peer) is > 0 and { } median && Rounds(figure, peer).Count() >= 3
            ? 100 * Math.Max(median - Quantile(figure, peer, 0.25), Quantile(figure, peer, 0.75) - median) / median
            : null;

    private double Quantile(string figure, string peer, double share)
    {
        double[] values = [.. Rounds(figure, peer).Order()];
        double rank = share * (values.Length - 1);
        return double.Lerp(values[(int)rank], values[(int)Math.Ceiling(rank)], rank % 1);
    }

    private void Add(string figure, string peer, int round, double value)
    {
        if (!_values.TryGetValue((figure, peer), out var rounds))
            _values.Add((figure, peer), rounds = []);
        rounds[round] = value;
    }
}
