using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text.Json;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Mounts;

/// <summary>Formats the status of a scrub as text or JSON.</summary>
internal static class ScrubText
{
    /// <summary>A one-line summary: "running at 3 % load, 1 GB of about 4 GB verified, no findings".</summary>
    public static string LineOf(ScrubStatus scrub)
    {
        string verified = SizeText.Of(scrub.VerifiedBytes);
        string total = scrub.TotalBytes > scrub.VerifiedBytes ? $" of about {SizeText.Of(scrub.TotalBytes)}" : "";
        string progress = $"{verified}{total} verified";
        string state = scrub.State switch
        {
            ScrubState.Running => $"running at {NodeStatusText.Count(scrub.LoadPercent)} % load, {progress}",
            ScrubState.Paused => $"paused, {progress}",
            ScrubState.Canceled => $"canceled, {progress}",
            ScrubState.Completed => $"completed {TextOf(scrub.CompletedAtMs)}, {verified} verified",
            _ => "never started on this node",
        };
        string findings = scrub switch
        {
            { State: ScrubState.Unspecified } => "",
            { FindingCount: > 0 } => $", CORRUPT: {CountOf(scrub.FindingCount)}",
            { CompletedFindingCount: > 0 } => $", the last complete scrub had {CountOf(scrub.CompletedFindingCount)}",
            _ => ", no findings",
        };
        string next = scrub.NextAtMs > 0 ? $", next {TextOf(scrub.NextAtMs)}" : "";
        return state + findings + next + (scrub.Message.Length > 0 ? $". {scrub.Message}" : "");
    }

    /// <summary>The findings, the next step and the summary.</summary>
    public static IEnumerable<string> LinesOf(ScrubStatus scrub, string mountPoint)
    {
        foreach (var finding in scrub.Findings)
        {
            string block = finding.Block == 0 ? "" : $", block {NodeStatusText.Count(finding.Block)}";
            yield return $"ERROR {finding.Invariant} in {finding.Structure}{block}: {finding.What}";
            if (finding.FirstKey.Length > 0)
                yield return $"    Keys {finding.FirstKey} to {finding.LastKey}.";
            yield return $"    {finding.Impact}{(finding.Paths.Count > 0 ? " Among them:" : "")}";
            foreach (string path in finding.Paths)
                yield return $"      {path}";
        }

        if (scrub.FindingCount > (ulong)scrub.Findings.Count)
            yield return $"The node's log has {CountOf(scrub.FindingCount - (ulong)scrub.Findings.Count)} more.";
        if (scrub.Findings.Count > 0)
            yield return scrub.Findings[0].Advice;
        yield return $"{mountPoint.TrimEnd(':')}: scrub {LineOf(scrub)}";
    }

    /// <summary>Writes a JSON object; numbers are bytes, counts and milliseconds since 1970.</summary>
    public static void Write(Utf8JsonWriter writer, ScrubStatus scrub, bool hasFindings)
    {
        writer.WriteStartObject();
        writer.WriteString(
            "state", scrub.State == ScrubState.Unspecified ? "none" : scrub.State.ToString().ToLowerInvariant());
        writer.WriteString("message", scrub.Message);
        writer.WriteNumber("started_at_ms", scrub.StartedAtMs);
        writer.WriteNumber("load_percent", scrub.LoadPercent);
        writer.WriteNumber("verified_bytes", scrub.VerifiedBytes);
        writer.WriteNumber("total_bytes", scrub.TotalBytes);
        writer.WriteNumber("finding_count", scrub.FindingCount);
        writer.WriteNumber("completed_at_ms", scrub.CompletedAtMs);
        writer.WriteNumber("completed_finding_count", scrub.CompletedFindingCount);
        writer.WriteNumber("next_at_ms", scrub.NextAtMs);
        if (hasFindings)
        {
            writer.WriteStartArray("findings");
            foreach (var finding in scrub.Findings)
                Write(writer, finding);
            writer.WriteEndArray();
        }

        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, ScrubFinding finding)
    {
        writer.WriteStartObject();
        writer.WriteString("invariant", finding.Invariant);
        writer.WriteString("structure", finding.Structure);
        writer.WriteNumber("block", finding.Block);
        writer.WriteString("what", finding.What);
        writer.WriteString("first_key", finding.FirstKey);
        writer.WriteString("last_key", finding.LastKey);
        writer.WriteString("impact", finding.Impact);
        writer.WriteStartArray("paths");
        foreach (string path in finding.Paths)
            writer.WriteStringValue(path);
        writer.WriteEndArray();
        writer.WriteString("advice", finding.Advice);
        writer.WriteEndObject();
    }

    private static string CountOf(ulong findings) =>
        findings == 1 ? "1 finding" : $"{NodeStatusText.Count(findings)} findings";

    private static string TextOf(long unixMs) => DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToLocalTime()
        .ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
}
