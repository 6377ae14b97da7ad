using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Text;
using static System.FormattableString;

namespace ScoutFs.Cli.Mounts;

/// <summary>Formats a sample of <c>scoutfs top</c> as text or JSON.</summary>
internal static class ActivityText
{
    /// <summary>The sample as lines. The latencies come last, because a short terminal crops the end.</summary>
    /// <remarks>Names are escaped here too: the node may be that of another user.</remarks>
    public static IEnumerable<string> LinesOf(ActivitySample sample) => RawLinesOf(sample).Select(NameText.Escape);

    /// <summary>Writes the sample as a JSON object.</summary>
    public static void Write(Utf8JsonWriter writer, ActivitySample sample)
    {
        writer.WriteStartObject();
        writer.WriteString("mount_point", sample.MountPoint);
        writer.WriteString("state", sample.State.ToString().ToLowerInvariant());
        writer.WriteString("message", sample.Message);
        writer.WriteNumber("time_ms", sample.TimeMs);
        writer.WriteNumber("duration_ns", sample.DurationNs);
        writer.WriteNumber("operations", sample.Operations);
        writer.WriteNumber("read_bytes", sample.ReadBytes);
        writer.WriteNumber("written_bytes", sample.WrittenBytes);
        WriteArray("processes", sample.Processes, process =>
        {
            writer.WriteNumber("process_id", process.ProcessId);
            writer.WriteString("name", process.Name);
            writer.WriteNumber("operations", process.Operations);
            writer.WriteNumber("read_bytes", process.ReadBytes);
            writer.WriteNumber("written_bytes", process.WrittenBytes);
            writer.WriteNumber("total_ns", process.TotalNs);
        });
        WriteArray("locks", sample.Locks, one =>
        {
            writer.WriteString("covers", one.Covers);
            writer.WriteNumber("waits", one.Waits);
            writer.WriteNumber("total_ns", one.TotalNs);
            writer.WriteNumber("waiting", one.Waiting);
            writer.WriteNumber("longest_ns", one.LongestNs);
            WriteArray("files", one.Files, file =>
            {
                writer.WriteNumber("ino", file.Ino);
                writer.WriteNumber("waits", file.Waits);
                writer.WriteString("path", file.Path.Length > 0 ? file.Path : null);
            });
        });
        WriteArray("latencies", sample.Latencies, latency =>
        {
            writer.WriteString("kind", latency.Kind);
            writer.WriteString("name", latency.Name);
            writer.WriteNumber("count", latency.Count);
            writer.WriteNumber("total_ns", latency.TotalNs);
            writer.WriteNumber("p50_ns", latency.P50Ns);
            writer.WriteNumber("p99_ns", latency.P99Ns);
        });
        writer.WriteNumber("untracked_operations", sample.UntrackedOperations);
        writer.WriteNumber("untracked_lock_waits", sample.UntrackedLockWaits);
        writer.WriteEndObject();

        void WriteArray<T>(string name, IEnumerable<T> items, Action<T> write)
        {
            writer.WriteStartArray(name);
            foreach (var item in items)
            {
                writer.WriteStartObject();
                write(item);
                writer.WriteEndObject();
            }

            writer.WriteEndArray();
        }
    }

    private static IEnumerable<string> RawLinesOf(ActivitySample sample)
    {
        double seconds = Math.Max(sample.DurationNs, 1) / 1e9;
        var status = new NodeStatus { MountPoint = sample.MountPoint, State = sample.State };
        var time = DateTimeOffset.FromUnixTimeMilliseconds(sample.TimeMs);
        yield return Invariant(
            $"{NodeStatusText.LabelOf(status)} {NodeStatusText.StateOf(status, time)}, {time.ToLocalTime():HH:mm:ss}");
        foreach (string line in sample.Message.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            yield return line;
        yield return $"{Rate(sample.Operations)} operations/s, {Bytes(sample.ReadBytes)}/s read, "
            + $"{Bytes(sample.WrittenBytes)}/s written";

        if (sample.Processes.Count > 0)
        {
            yield return "";
            yield return Row("PROCESS", "PID", "OPS/s", "READ/s", "WRITTEN/s", "TIME");
        }

        foreach (var process in sample.Processes)
        {
            yield return Row(
                process.Name.Length > 0 ? process.Name : process.ProcessId == 0 ? "(kernel)" : "(exited)",
                Invariant($"{process.ProcessId}"),
                Rate(process.Operations),
                Bytes(process.ReadBytes),
                Bytes(process.WrittenBytes),
                Duration(process.TotalNs));
        }

        if (sample.UntrackedOperations > 0)
            yield return Invariant($"{sample.UntrackedOperations} requests of further processes were not tracked.");
        if (sample.IsCluster)
        {
            yield return "";
            yield return sample.Locks.Count > 0
                ? Row("CLUSTER LOCK", "WAITING", "WAITS/s", "MEAN", "LONGEST", "TIME")
                : "No operation waited for a cluster lock.";
        }

        foreach (var one in sample.Locks)
        {
            yield return Row(
                one.Covers,
                Invariant($"{one.Waiting}"),
                Rate(one.Waits),
                one.Waits == 0 ? "-" : Duration(one.TotalNs / one.Waits),
                Duration(one.LongestNs),
                Duration(one.TotalNs));
            foreach (var file in one.Files)
                yield return "  " + (file.Path.Length > 0 ? file.Path : Invariant($"inode {file.Ino}"));
        }

        if (sample.UntrackedLockWaits > 0)
            yield return Invariant($"{sample.UntrackedLockWaits} waits for further inodes were not tracked.");
        if (sample.Latencies.Count > 0)
        {
            yield return "";
            yield return Row("LATENCY", "COUNT/s", "MEAN", "MEDIAN", "99%", "TIME");
        }

        foreach (var latency in sample.Latencies.OrderByDescending(static latency => latency.TotalNs))
        {
            yield return Row(
                latency.Kind switch
                {
                    "operation" => latency.Name,
                    "device_io" => "device: " + latency.Name,
                    var kind => kind.Replace('_', ' '),
                },
                Rate(latency.Count),
                Duration(latency.TotalNs / Math.Max(latency.Count, 1)),
                Duration(latency.P50Ns),
                Duration(latency.P99Ns),
                Duration(latency.TotalNs));
        }

        string Rate(ulong count) => count / seconds is var rate and > 0 and < 10
            ? Invariant($"{rate:0.0}")
            : Invariant($"{count / seconds:0}");

        string Bytes(ulong bytes) => ByteText.Of(bytes / seconds);
    }

    // A row fits in 80 columns, unless its name is long: names are never cut.
    private static string Row(string name, string a, string b, string c, string d, string e) =>
        $"{name,-27} {a,8} {b,9} {c,10} {d,10} {e,9}";

    private static string Duration(ulong ns) => ns switch
    {
        < 999_950 => Invariant($"{ns / 1e3:0.0} us"),
        < 999_950_000 => Invariant($"{ns / 1e6:0.0} ms"),
        _ => Invariant($"{ns / 1e9:0.0} s"),
    };
}
