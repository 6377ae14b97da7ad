using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;

namespace ScoutFs.Cluster.Runtime.Fencing.Redfish;

/// <summary>A value in a controller's response. What is missing or has another type reads as empty.</summary>
internal readonly struct RedfishValue(JsonElement element)
{
    /// <summary>It is a JSON object.</summary>
    public bool IsObject => element.ValueKind == JsonValueKind.Object;

    /// <summary>The string; null if it is not a valid one.</summary>
    public string? Text
    {
        get
        {
            try
            {
                return element.ValueKind == JsonValueKind.String ? element.GetString() : null;
            }
            catch (InvalidOperationException)
            {
                return null;
            }
        }
    }

    /// <summary>The URI of the resource that this object refers to.</summary>
    public string? Link => this["@odata.id"].Text;

    /// <summary>The elements of the array.</summary>
    public IEnumerable<RedfishValue> Items => element.ValueKind == JsonValueKind.Array
        ? element.EnumerateArray().Select(static item => new RedfishValue(item))
        : [];

    /// <summary>The strings of the array.</summary>
    public string[] Texts => [.. Items.Select(static item => item.Text).OfType<string>()];

    /// <summary>A property of the object.</summary>
    public RedfishValue this[string name] =>
        IsObject && element.TryGetProperty(name, out var value) ? new(value) : default;
}
