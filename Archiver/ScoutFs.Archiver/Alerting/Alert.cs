using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Alerting;

/// <summary>One message to the administrators.</summary>
/// <param name="Event">"raised", "cleared", "summary" or "test".</param>
/// <param name="Node">The host that sends it.</param>
/// <param name="Volume">The mount point there.</param>
/// <param name="Time">When it was made.</param>
/// <param name="Problems">What it is about.</param>
/// <param name="Note">Further text; may be empty.</param>
internal sealed record Alert(
    string Event, string Node, string Volume, DateTimeOffset Time, IReadOnlyList<Problem> Problems, string Note = "")
{
    /// <summary>One line. It has no file names, because chat services interpret their text.</summary>
    public string Title
    {
        get
        {
            string codes = string.Join(", ", Problems.Select(problem => problem.Code).Distinct());
            return NameText.Escape($"[scoutfs] {Node} {Volume}: ") + Event switch
            {
                "summary" => $"daily summary: {(codes.Length == 0 ? "healthy" : codes)}",
                "test" => "test message",
                _ => $"{Event} {codes}",
            };
        }
    }

    /// <summary>The body of a mail.</summary>
    public string ToText()
    {
        string prefix = Event == "cleared" ? "No longer: " : "";
        var paragraphs = Problems.Select(problem => $"[{problem.Code}] {prefix}{problem.Message}")
            .Append(Note)
            .Append($"Sent at {Time:u} from {Node}. \"scoutfs-archiver status\" there shows the current state.");
        return string.Join("\n\n", paragraphs.Where(text => text.Length > 0).Select(NameText.Escape)) + "\n";
    }

    /// <summary>What a webhook or a program gets.</summary>
    public string ToJson() => new JsonObject
    {
        ["event"] = Event,
        ["node"] = Node,
        ["volume"] = NameText.Readable(Volume),
        ["time"] = Time.ToUnixTimeSeconds(),
        ["text"] = Title,
        ["problems"] = new JsonArray([.. Problems.Select(problem => problem.ToJson())]),
        ["note"] = Note,
    }.ToJsonString();
}
