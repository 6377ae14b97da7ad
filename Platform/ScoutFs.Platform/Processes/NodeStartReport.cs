using System.Text.Json;
using System.Text.Json.Serialization;

namespace ScoutFs.Platform.Processes;

/// <summary>The line that <c>scoutfsd --ready-fd N</c> writes to its parent to report the result of the
/// mount.</summary>
/// <remarks>A node that exits without this line has crashed; its standard error and log give the cause.</remarks>
public sealed record NodeStartReport
{
    /// <summary>The error message, after which the node exits; null if the volume is mounted.</summary>
    [JsonPropertyName("error")]
    public string? Error { get; init; }

    /// <summary>The error is that a disk or an address of the host is missing, which may yet appear.</summary>
    [JsonPropertyName("missing")]
    public bool IsMissing { get; init; }

    /// <summary>Where the node listens, for <c>NodeAdminClient.Connect</c>.</summary>
    [JsonPropertyName("socket")]
    public string? SocketPath { get; init; }

    /// <summary>Where the volume is mounted.</summary>
    [JsonPropertyName("mountPoint")]
    public string? MountPoint { get; init; }

    /// <summary>The node's PID.</summary>
    [JsonPropertyName("processId")]
    public int ProcessId { get; init; }

    /// <summary>Formats the line, without a newline.</summary>
    public string ToLine() => JsonSerializer.Serialize(this, NodeStartJson.Default.NodeStartReport);

    /// <summary>Parses the line; null if it is not a report.</summary>
    public static NodeStartReport? Parse(string? line)
    {
        if (string.IsNullOrWhiteSpace(line))
            return null;
        try
        {
            return JsonSerializer.Deserialize(line, NodeStartJson.Default.NodeStartReport);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>Serialization without reflection.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(NodeStartReport))]
internal sealed partial class NodeStartJson : JsonSerializerContext;
