using System.Collections.Generic;
using System.Globalization;
using System.Text.Json;
using ScoutFs.Cluster.Grpc.Admin;

namespace ScoutFs.Cli.Mounts;

/// <summary>Formats the flock, POSIX and OFD locks of a node's status as text or JSON.</summary>
internal static class FileLockText
{
    /// <summary>The status rows; none while no application holds or waits for a lock.</summary>
    public static IEnumerable<(string Label, string Value)> RowsOf(ClusterStatus cluster, ulong ownRid)
    {
        ulong count = cluster.FileLocksHeld + cluster.FileLockWaits;
        if (count == 0)
            yield break;
        int listed = cluster.FileLocks.Count;
        string rest = listed > 0 && (ulong)listed < count ? "; \"scoutfs status --json\" lists more" : "";
        yield return ("file locks", string.Create(
            CultureInfo.InvariantCulture, $"{cluster.FileLocksHeld} held, {cluster.FileLockWaits} waiting{rest}"));
        foreach (var state in cluster.FileLocks)
        {
            string file = state.Path.Length > 0
                ? state.Path
                : string.Create(CultureInfo.InvariantCulture, $"inode {state.Ino}");
            yield return state.WaitsFor.Length == 0
                ? ("held", $"{file}: {TextOf(state.Lock)}")
                : ("blocked", $"{file}: {TextOf(state.Lock)}; waits for {ReasonOf(state, ownRid)}");
        }
    }

    /// <summary>Writes the members of a cluster object that describe file locks.</summary>
    public static void Write(Utf8JsonWriter writer, ClusterStatus cluster)
    {
        writer.WriteString("file_lock_scope", cluster.FileLockScope);
        writer.WriteNumber("file_locks_held", cluster.FileLocksHeld);
        writer.WriteNumber("file_lock_waits", cluster.FileLockWaits);
        writer.WriteStartArray("file_locks");
        foreach (var state in cluster.FileLocks)
        {
            writer.WriteStartObject();
            writer.WriteNumber("ino", state.Ino);
            writer.WriteString("path", state.Path);
            Write(writer, state.Lock);
            writer.WriteString("waits_for", state.WaitsFor);
            writer.WriteString(
                "blocking_rid",
                state.BlockingRid == 0 ? "" : state.BlockingRid.ToString("x16", CultureInfo.InvariantCulture));
            if (state.Blocker is { } blocker)
            {
                writer.WriteStartObject("blocker");
                Write(writer, blocker);
                writer.WriteEndObject();
            }

            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter writer, FileLockRange range)
    {
        writer.WriteString("kind", range.Kind);
        writer.WriteString("mode", ModeOf(range));
        writer.WriteNumber("start", range.Start);
        if (range.HasEnd)
            writer.WriteNumber("end", range.End);
        else
            writer.WriteNull("end");
        writer.WriteNumber("process_id", range.ProcessId);
    }

    private static string ModeOf(FileLockRange range) => range.IsExclusive ? "write" : "read";

    // "POSIX write lock of process 4711, bytes 0 to 99"
    private static string TextOf(FileLockRange range)
    {
        string end = range.HasEnd ? range.End.ToString(CultureInfo.InvariantCulture) : "EOF";
        string owned = $"{ModeOf(range)} lock of process {range.ProcessId.ToString(CultureInfo.InvariantCulture)}";
        return range.Kind == "flock"
            ? $"flock {owned}"
            : string.Create(
                CultureInfo.InvariantCulture, $"{range.Kind.ToUpperInvariant()} {owned}, bytes {range.Start} to {end}");
    }

    private static string ReasonOf(FileLockState state, ulong ownRid)
    {
        string mount = state.BlockingRid == ownRid
            ? "this mount"
            : "mount " + state.BlockingRid.ToString("x16", CultureInfo.InvariantCulture);
        return state.WaitsFor switch
        {
            "holder" => $"{mount}, which has the {TextOf(state.Blocker)}",
            "recall" => $"{mount}, which may have locks on the file, to respond or be fenced",
            "recovery" => "all mounts to report their locks to the new leader or be fenced",
            _ => "a leader to respond",
        };
    }
}
