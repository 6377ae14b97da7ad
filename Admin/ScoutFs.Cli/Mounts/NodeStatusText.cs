using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Mounts;

/// <summary>Formats a node's status as text or JSON.</summary>
internal static class NodeStatusText
{
    /// <summary>The mount point as a line prefix: "/mnt/archive:", "X:".</summary>
    public static string LabelOf(NodeStatus status) => status.MountPoint.TrimEnd(':') + ":";

    /// <summary>State and uptime: "mounted, started 3 h 12 min ago".</summary>
    public static string StateOf(NodeStatus status, DateTimeOffset now)
    {
        string state = status.State switch
        {
            NodeState.Starting => "starting",
            NodeState.Mounted when status.Cluster?.IsSuspended == true => "mounted but SUSPENDED",
            NodeState.Mounted when status.IsFrozen => "mounted but FROZEN",
            NodeState.Mounted => "mounted",
            NodeState.Isolated => "ISOLATED from its volume",
            NodeState.Stopping => "unmounting",
            _ => "in an unknown state",
        };
        var age = now - DateTimeOffset.FromUnixTimeMilliseconds(status.StartedAtMs);
        return status.StartedAtMs == 0 || age < TimeSpan.Zero ? state : $"{state}, started {TextOf(age)} ago";
    }

    /// <summary>The node's role in its cluster.</summary>
    public static string RoleOf(ClusterStatus cluster) =>
        cluster.IsLeading ? "leader" : cluster.Role.Length > 0 ? cluster.Role : "non-voter";

    /// <summary>Formats a count or a rate.</summary>
    public static string Count(double count) => count.ToString("F0", CultureInfo.InvariantCulture);

    /// <summary>Formats bytes or bytes per second.</summary>
    public static string Size(double bytes) => SizeText.Of((ulong)bytes);

    /// <summary>The status details, as labels and values.</summary>
    /// <param name="status">The node's status.</param>
    /// <param name="rates">Current rates, or null to show totals only.</param>
    /// <param name="now">The current time.</param>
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
            if (cluster.Slots.Count > 0)
                yield return ("slots", string.Join(", ", cluster.Slots));
            if (cluster.CertificateExpiresAtMs > 0)
                yield return ("certificate", $"{cluster.CertificateName}, valid until {ExpiryOf(cluster):u}");
            if (cluster.Revoked.Count > 0)
                yield return ("revoked", string.Join(", ", cluster.Revoked));
            foreach (var session in cluster.Sessions)
                yield return ("session", $"{SessionText.LineOf(session)}, for {Count(session.AgeSeconds)} s");
            yield return ("locks", $"{Count(cluster.Locks)} held, {Count(cluster.LockWaits)} operations waiting");
            foreach (var row in FileLockText.RowsOf(cluster, status.Rid))
                yield return row;
            foreach (string limit in cluster.Limits)
                yield return ("limited", limit);
            foreach (var fence in cluster.Fences)
            {
                yield return ("unresponsive", TextOf(fence));
                yield return ("fence", ProgressOf(fence, now));
                if (IsLastWithItsAdvice(fence, cluster))
                    yield return ("next step", fence.Advice);
            }

            foreach (var refused in cluster.RefusedLinuxNodes)
                yield return ("refused", $"{refused.Address}. {refused.Reason}");
        }

        foreach (string limit in status.Kernel?.Limits ?? [])
            yield return ("kernel", limit);
        if (status.Scrub is { } scrub)
            yield return ("scrub", ScrubText.LineOf(scrub));
        if (activity.WaitingForData > 0)
            yield return (
                "waiting",
                $"{Count(activity.WaitingForData)} operations are waiting for offline data; see \"scoutfs recalls\"");
        foreach (var call in status.SpaceWaiters)
        {
            long seconds = Math.Max(0, now.ToUnixTimeMilliseconds() - call.SinceMs) / 1000;
            yield return ("waiting", string.Create(
                CultureInfo.InvariantCulture,
                $"{call.Program} (process {call.ProcessId}) has waited {seconds} s for {Size(call.Bytes)} of free "
                + $"space, for inode {call.Ino}. {call.Reason}"));
        }

        if (status.SpaceRefusal.Length > 0)
            yield return ("full", status.SpaceRefusal);
        if (status.Space is not { TotalDataBytes: > 0 } space)
            yield break;
        yield return ("free", $"{Size(space.FreeDataBytes)} of {Size(space.TotalDataBytes)}");
        yield return ("metadata", $"{Size(space.FreeMetaBytes)} free of {Size(space.TotalMetaBytes)}");
        yield return ("files", Count(space.Inodes));
    }

    /// <summary>A one-line summary for logs.</summary>
    public static string LineOf(NodeStatus status, NodeRates rates)
    {
        string waiting = status.Activity?.WaitingForData is > 0 and var count ? $", {count} waiting" : "";
        string note = status.Message.Length > 0 ? $" ({status.Message})" : "";
        return $"{Count(rates.Operations)} op/s, read {Size(rates.ReadBytes)}/s, written {Size(rates.WrittenBytes)}/s, "
            + $"{Count(status.Activity?.Commits ?? 0)} commits, {Size(status.Space?.FreeDataBytes ?? 0)} free{waiting}"
            + note;
    }

    /// <summary>Describes a mount that must be fenced: "0123456789abcdef at 10.0.0.1, since 12:30:05 (former
    /// leader)".</summary>
    public static string TextOf(FenceWait fence)
    {
        string reason = fence.Reason switch
        {
            "FormerLeader" => "former leader",
            "MissedRecovery" => "did not reconnect to the new leader",
            _ => "connection lost",
        };
        var since = DateTimeOffset.FromUnixTimeMilliseconds(fence.SinceMs).ToLocalTime();
        return string.Create(
            CultureInfo.InvariantCulture, $"{fence.Rid:x16} at {fence.Address}, since {since:HH:mm:ss} ({reason})");
    }

    /// <summary>Mounts that are confirmed together share their advice, which is printed after the last one.</summary>
    public static bool IsLastWithItsAdvice(FenceWait fence, ClusterStatus cluster) =>
        cluster.Fences.Last(other => other.Advice == fence.Advice).Rid == fence.Rid;

    /// <summary>Describes fencing progress, then the last result: "fence=scsi, for 42 s, tried 5 times."</summary>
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
        writer.WriteBoolean("is_frozen", status.IsFrozen);
        writer.WriteString("meta_device", status.MetaDevice);
        writer.WriteString("data_device", status.DataDevice);
        writer.WriteString("fsid", status.Fsid.ToString("x16", CultureInfo.InvariantCulture));
        writer.WriteString("rid", status.Rid.ToString("x16", CultureInfo.InvariantCulture));
        writer.WriteNumber("format_version", status.FormatVersion);
        writer.WriteNumber("process_id", status.ProcessId);
        writer.WriteString("version", status.Version);
        writer.WriteString("transport", status.Transport);
        if (status.RecallWaits.Length > 0)
            writer.WriteString("recall_waits", status.RecallWaits);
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
        WriteSpaceWaits(writer, status);
        writer.WriteStartObject("options");
        foreach (var (name, value) in status.Options)
            writer.WriteString(name, value);
        writer.WriteEndObject();
        if (status.Kernel is { } kernel)
            Write(writer, kernel);
        if (status.Cluster is { } cluster)
            Write(writer, cluster);
        if (status.Scrub is { } scrub)
        {
            writer.WritePropertyName("scrub");
            ScrubText.Write(writer, scrub, hasFindings: false);
        }

        writer.WriteEndObject();
    }

    private static void WriteSpaceWaits(Utf8JsonWriter writer, NodeStatus status)
    {
        if (status.SpaceRefusal.Length > 0)
            writer.WriteString("space_refusal", status.SpaceRefusal);
        if (status.SpaceWaiters.Count == 0)
            return;
        writer.WriteStartArray("space_waiters");
        foreach (var call in status.SpaceWaiters)
        {
            writer.WriteStartObject();
            writer.WriteNumber("ino", call.Ino);
            writer.WriteNumber("bytes", call.Bytes);
            writer.WriteNumber("since_ms", call.SinceMs);
            writer.WriteNumber("process_id", call.ProcessId);
            writer.WriteString("program", call.Program);
            writer.WriteString("reason", call.Reason);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter writer, KernelStatus kernel)
    {
        writer.WriteStartObject("kernel");
        writer.WriteString("fuse_protocol", kernel.FuseProtocol);
        Write(writer, "limits", kernel.Limits);
        writer.WriteEndObject();
    }

    private static DateTimeOffset ExpiryOf(ClusterStatus cluster) =>
        DateTimeOffset.FromUnixTimeMilliseconds(cluster.CertificateExpiresAtMs);

    private static void Write(Utf8JsonWriter writer, string name, IEnumerable<string> texts)
    {
        writer.WriteStartArray(name);
        foreach (string text in texts)
            writer.WriteStringValue(text);
        writer.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter writer, ClusterStatus cluster)
    {
        writer.WriteStartObject("cluster");
        writer.WriteString("role", cluster.Role);
        writer.WriteBoolean("is_leading", cluster.IsLeading);
        writer.WriteBoolean("is_suspended", cluster.IsSuspended);
        writer.WriteNumber("term", cluster.Term);
        writer.WriteNumber("locks", cluster.Locks);
        writer.WriteNumber("lock_waits", cluster.LockWaits);
        writer.WritePropertyName("sessions");
        SessionText.Write(writer, cluster.Sessions);
        writer.WriteString("leader", cluster.Leader);
        writer.WriteString("leader_fault", cluster.LeaderFault);
        writer.WriteString("share_modes", cluster.ShareModes);
        FileLockText.Write(writer, cluster);
        Write(writer, "limits", cluster.Limits);
        Write(writer, "slots", cluster.Slots);
        Write(writer, "revoked", cluster.Revoked);
        if (cluster.CertificateExpiresAtMs > 0)
        {
            writer.WriteString("certificate_name", cluster.CertificateName);
            writer.WriteString("certificate_expires_at", ExpiryOf(cluster));
        }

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
        rate is { } now ? $"{text(now)}/s ({sum} total)" : $"{sum} total";

    private static string TextOf(TimeSpan age) => age switch
    {
        { TotalMinutes: < 1 } => $"{age.Seconds} s",
        { TotalHours: < 1 } => $"{age.Minutes} min",
        { TotalDays: < 1 } => $"{age.Hours} h {age.Minutes} min",
        _ => $"{(int)age.TotalDays} d {age.Hours} h",
    };
}
