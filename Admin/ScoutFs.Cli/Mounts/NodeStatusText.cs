using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using ScoutFs.AdminApi.Admin;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Mounts;

/// <summary>A node's status in words and as JSON.</summary>
internal static class NodeStatusText
{
    /// <summary>Where a volume is mounted, before what is said of it: "/mnt/archive:", "X:".</summary>
    public static string LabelOf(NodeStatus status) => status.MountPoint.TrimEnd(':') + ":";

    /// <summary>State and time: "mounted for 3 h 12 min".</summary>
    public static string StateOf(NodeStatus status, DateTimeOffset now)
    {
        string state = status.State switch
        {
            NodeState.Starting => "starting",
            NodeState.Mounted => "mounted",
            NodeState.Isolated => "CUT OFF from its volume",
            NodeState.Stopping => "unmounting",
            _ => "in an unknown state",
        };
        var age = now - DateTimeOffset.FromUnixTimeMilliseconds(status.StartedAtMs);
        return status.StartedAtMs == 0 || age < TimeSpan.Zero ? state : $"{state}, started {TextOf(age)} ago";
    }

    /// <summary>What a node is in its cluster.</summary>
    public static string RoleOf(ClusterStatus cluster) =>
        cluster.IsLeading ? "leads" : cluster.Role.Length > 0 ? cluster.Role : "no voter";

    /// <summary>A number of things, or of things a second.</summary>
    public static string Count(double count) => count.ToString("F0", CultureInfo.InvariantCulture);

    /// <summary>Bytes, or bytes a second.</summary>
    public static string Size(double bytes) => SizeText.Of((ulong)bytes);

    /// <summary>Everything else, as labels and values.</summary>
    /// <param name="status">The node.</param>
    /// <param name="rates">What it does at present; null: not known, only sums are told.</param>
    /// <param name="now">The time.</param>
    public static IEnumerable<(string Label, string Value)> RowsOf(
        NodeStatus status, NodeRates? rates, DateTimeOffset now)
    {
        if (status.Message.Length > 0)
            yield return ("note", status.Message);
        var activity = status.Activity ?? new Activity();
        yield return ("operations", Flow(rates?.Operations, Count, Count(activity.Operations)));
        yield return ("read", Flow(rates?.ReadBytes, Size, Size(activity.ReadBytes)));
        yield return ("written", Flow(rates?.WrittenBytes, Size, Size(activity.WrittenBytes)));
        yield return ("commits", Count(activity.Commits));
        if (status.Cluster is { } cluster)
        {
            // A starting node has no term, and no role until it votes.
            yield return ("cluster", status.State == NodeState.Starting
                ? cluster.Role.Length > 0 ? $"joining as {cluster.Role}" : "joining"
                : string.Create(CultureInfo.InvariantCulture, $"{RoleOf(cluster)}, term {cluster.Term}"));
            if (cluster.Leader.Length > 0)
                yield return ("leader", cluster.Leader);
            foreach (var session in cluster.Sessions)
                yield return ("session", $"{SessionText.LineOf(session)}, for {Count(session.AgeSeconds)} s");
            yield return ("locks", $"{Count(cluster.Locks)} held, {Count(cluster.LockWaits)} operations wait for one");
            foreach (string limit in cluster.Limits)
                yield return ("limited", limit);
            foreach (var fence in cluster.Fences)
            {
                yield return ("gone", TextOf(fence));
                yield return ("fence", ProgressOf(fence, now));
                if (IsLastWithItsAdvice(fence, cluster))
                    yield return ("to do", fence.Advice);
            }

            foreach (var refused in cluster.RefusedLinuxNodes)
                yield return ("refused", $"{refused.Address}. {refused.Reason}");
        }

        if (activity.WaitingForData > 0)
            yield return ("waiting", $"{Count(activity.WaitingForData)} operations wait for archived contents");
        if (status.Space is not { TotalDataBytes: > 0 } space)
            yield break;
        yield return ("free", $"{Size(space.FreeDataBytes)} of {Size(space.TotalDataBytes)}");
        yield return ("metadata", $"{Size(space.FreeMetaBytes)} free of {Size(space.TotalMetaBytes)}");
        yield return ("files", Count(space.Inodes));
    }

    /// <summary>The most important of it on one line, for logs.</summary>
    public static string LineOf(NodeStatus status, NodeRates rates)
    {
        string waiting = status.Activity?.WaitingForData is > 0 and var count ? $", {count} waiting" : "";
        string note = status.Message.Length > 0 ? $" ({status.Message})" : "";
        return $"{Count(rates.Operations)} op/s, read {Size(rates.ReadBytes)}/s, written {Size(rates.WrittenBytes)}/s, "
            + $"{Count(status.Activity?.Commits ?? 0)} commits, {Size(status.Space?.FreeDataBytes ?? 0)} free{waiting}"
            + note;
    }

    /// <summary>A mount that must be confirmed dead: "0123456789abcdef at 10.0.0.1, since 12:30:05 (it led
    /// before)".</summary>
    public static string TextOf(FenceWait fence)
    {
        string reason = fence.Reason switch
        {
            "FormerLeader" => "it led before",
            "MissedRecovery" => "the new leader does not hear of it",
            _ => "its connection was lost",
        };
        var since = DateTimeOffset.FromUnixTimeMilliseconds(fence.SinceMs).ToLocalTime();
        return string.Create(
            CultureInfo.InvariantCulture, $"{fence.Rid:x16} at {fence.Address}, since {since:HH:mm:ss} ({reason})");
    }

    /// <summary>Mounts that are confirmed together share their advice, which is printed after the last one.</summary>
    public static bool IsLastWithItsAdvice(FenceWait fence, ClusterStatus cluster) =>
        cluster.Fences.Last(other => other.Advice == fence.Advice).Rid == fence.Rid;

    /// <summary>What is done about such a mount: "fence=scsi, for 42 s, tried 5 times. Its last answer."</summary>
    public static string ProgressOf(FenceWait fence, DateTimeOffset now)
    {
        var age = now - DateTimeOffset.FromUnixTimeMilliseconds(fence.SinceMs);
        string tries = fence.Tries switch
        {
            0 => "",
            1 => ", tried once",
            _ => string.Create(CultureInfo.InvariantCulture, $", tried {fence.Tries} times"),
        };
        string result = fence.LastResult.Length > 0 ? " " + fence.LastResult : "";
        return $"fence={fence.Agent}, for {TextOf(age < TimeSpan.Zero ? TimeSpan.Zero : age)}{tries}.{result}";
    }

    /// <summary>Writes a status as a JSON object; numbers are bytes, counts and milliseconds.</summary>
    public static void Write(Utf8JsonWriter writer, NodeStatus status)
    {
        writer.WriteStartObject();
        writer.WriteString("mount_point", status.MountPoint);
        writer.WriteString("state", status.State.ToString().ToLowerInvariant());
        writer.WriteString("message", status.Message);
        writer.WriteString("meta_device", status.MetaDevice);
        writer.WriteString("data_device", status.DataDevice);
        writer.WriteString("fsid", status.Fsid.ToString("x16", CultureInfo.InvariantCulture));
        writer.WriteString("rid", status.Rid.ToString("x16", CultureInfo.InvariantCulture));
        writer.WriteNumber("format_version", status.FormatVersion);
        writer.WriteNumber("process_id", status.ProcessId);
        writer.WriteString("version", status.Version);
        writer.WriteString("transport", status.Transport);
        writer.WriteNumber("started_at_ms", status.StartedAtMs);
        var space = status.Space ?? new Space();
        writer.WriteNumber("total_data_bytes", space.TotalDataBytes);
        writer.WriteNumber("free_data_bytes", space.FreeDataBytes);
        writer.WriteNumber("total_meta_bytes", space.TotalMetaBytes);
        writer.WriteNumber("free_meta_bytes", space.FreeMetaBytes);
        writer.WriteNumber("inodes", space.Inodes);
        var activity = status.Activity ?? new Activity();
        writer.WriteNumber("operations", activity.Operations);
        writer.WriteNumber("read_bytes", activity.ReadBytes);
        writer.WriteNumber("written_bytes", activity.WrittenBytes);
        writer.WriteNumber("commits", activity.Commits);
        writer.WriteNumber("waiting_for_data", activity.WaitingForData);
        writer.WriteStartObject("options");
        foreach (var (name, value) in status.Options)
            writer.WriteString(name, value);
        writer.WriteEndObject();
        if (status.Cluster is { } cluster)
            Write(writer, cluster);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, ClusterStatus cluster)
    {
        writer.WriteStartObject("cluster");
        writer.WriteString("role", cluster.Role);
        writer.WriteBoolean("is_leading", cluster.IsLeading);
        writer.WriteNumber("term", cluster.Term);
        writer.WriteNumber("locks", cluster.Locks);
        writer.WriteNumber("lock_waits", cluster.LockWaits);
        writer.WritePropertyName("sessions");
        SessionText.Write(writer, cluster.Sessions);
        writer.WriteString("leader", cluster.Leader);
        writer.WriteString("leader_fault", cluster.LeaderFault);
        writer.WriteString("share_modes", cluster.ShareModes);
        writer.WriteStartArray("limits");
        foreach (string limit in cluster.Limits)
            writer.WriteStringValue(limit);
        writer.WriteEndArray();
        writer.WriteStartArray("fences");
        foreach (var fence in cluster.Fences)
        {
            writer.WriteStartObject();
            writer.WriteString("rid", fence.Rid.ToString("x16", CultureInfo.InvariantCulture));
            writer.WriteString("address", fence.Address);
            writer.WriteString("reason", fence.Reason);
            writer.WriteNumber("since_ms", fence.SinceMs);
            writer.WriteString("agent", fence.Agent);
            writer.WriteNumber("tries", fence.Tries);
            writer.WriteString("last_result", fence.LastResult);
            writer.WriteString("advice", fence.Advice);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteStartArray("refused_linux_nodes");
        foreach (var refused in cluster.RefusedLinuxNodes)
        {
            writer.WriteStartObject();
            writer.WriteString("address", refused.Address);
            writer.WriteNumber("at_ms", refused.AtMs);
            writer.WriteString("reason", refused.Reason);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
    }

    private static string Flow(double? rate, Func<double, string> text, string sum) =>
        rate is { } now ? $"{text(now)}/s ({sum} so far)" : $"{sum} so far";

    private static string TextOf(TimeSpan age) => age switch
    {
        { TotalMinutes: < 1 } => $"{age.Seconds} s",
        { TotalHours: < 1 } => $"{age.Minutes} min",
        { TotalDays: < 1 } => $"{age.Hours} h {age.Minutes} min",
        _ => $"{(int)age.TotalDays} d {age.Hours} h",
    };
}
