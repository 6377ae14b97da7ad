using System.Text.Json;
using System.Text.Json.Serialization;

namespace ScoutFs.Platform.Processes;

/// <summary>The line that <c>scoutfsd --ready-fd N</c> writes to whoever started it: mounted, or why not.</summary>
/// <remarks>A node that ends without such a line has crashed; its standard error and log say why.</remarks>
public sealed record NodeStartReport
{
    /// <summary>Why the volume is not mounted, a full sentence; null when it is. The node then ends.</summary>
    [JsonPropertyName("error")]
    public string? Error { get; init; }

    /// <summary>Where the node listens, for <c>NodeAdminClient.Connect</c>.</summary>
    [JsonPropertyName("socket")]
    public string? SocketPath { get; init; }

    /// <summary>Where the volume is mounted.</summary>
    [JsonPropertyName("mountPoint")]
    public string? MountPoint { get; init; }

    /// <summary>The node's process.</summary>
    [JsonPropertyName("processId")]
    public int ProcessId { get; init; }

    /// <summary>The line, without its end.</summary>
    public string ToLine() => JsonSerializer.Serialize(this, NodeStartJson.Default.NodeStartReport);

    /// <summary>Reads the line; null when it is none.</summary>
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

/// <summary>Serialisation without reflection.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(NodeStartReport))]
internal sealed partial class NodeStartJson : JsonSerializerContext;
