using System.Text.Json.Nodes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Primitives;

/// <summary>Something that an administrator must attend to.</summary>
/// <param name="Code">Its kind. Scripts rely on it, so it never changes.</param>
/// <param name="Message">What happened, and what to do.</param>
/// <param name="Subject">The store, node, rule or cartridge that it concerns, if there can be several.</param>
internal sealed record Problem(string Code, string Message, string Subject = "")
{
    /// <summary>What stays the same while the problem lasts.</summary>
    public (string Code, string Subject) Key => (Code, Subject);

    /// <summary>Its form in the output of commands and in alerts.</summary>
    public JsonObject ToJson() => new()
    {
        ["code"] = Code,
        ["subject"] = NameText.Readable(Subject),
        ["message"] = NameText.Readable(Message),
    };
}
