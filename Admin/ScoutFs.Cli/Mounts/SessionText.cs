using System.Collections.Generic;
using System.Globalization;
using System.Text.Json;
using ScoutFs.AdminApi.Admin;

namespace ScoutFs.Cli.Mounts;

/// <summary>The mounts of a cluster, for people and for scripts.</summary>
internal static class SessionText
{
    /// <summary>All as an array.</summary>
    public static void Write(Utf8JsonWriter writer, IEnumerable<Session> sessions)
    {
        writer.WriteStartArray();
        foreach (var session in sessions)
        {
            writer.WriteStartObject();
            writer.WriteString("mount", NumberOf(session.Rid));
            writer.WriteString("address", session.Address);
            writer.WriteBoolean("voter", session.IsVoter);
            writer.WriteBoolean("leading", session.IsLeading);
            writer.WriteBoolean("own", session.IsOwn);
            if (session.State != SessionState.Unspecified)
                writer.WriteBoolean("connected", session.State == SessionState.Connected);
            if (session.HasAgeSeconds)
                writer.WriteNumber("age_seconds", session.AgeSeconds);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    /// <summary>One on a line.</summary>
    public static string LineOf(Session session)
    {
        string[] parts =
        [
            session.IsLeading ? "leads" : session.IsVoter ? "votes" : "has no quorum slot",
            .. session.State == SessionState.Disconnected ? new[] { "has lost its connection" } : [],
            .. session.IsOwn ? new[] { "this one" } : [],
        ];
        string address = session.Address.Length > 0 ? session.Address : "alone";
        return $"{NumberOf(session.Rid)}  {address,-15}  {string.Join(", ", parts)}";
    }

    private static string NumberOf(ulong rid) => rid.ToString("x16", CultureInfo.InvariantCulture);
}
