using System.Collections.Generic;
using System.Globalization;
using System.Text.Json;
using ScoutFs.Cluster.Grpc.Admin;

namespace ScoutFs.Cli.Mounts;

/// <summary>Formats a cluster's sessions as text or JSON.</summary>
internal static class SessionText
{
    /// <summary>Writes the sessions as a JSON array.</summary>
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

    /// <summary>Formats one session as a line.</summary>
    public static string LineOf(Session session)
    {
        string[] parts =
        [
            session.IsLeading ? "leader" : session.IsVoter ? "voter" : "non-voter",
            .. session.State == SessionState.Disconnected ? new[] { "disconnected" } : [],
            .. session.IsOwn ? new[] { "this node" } : [],
        ];
        string address = session.Address.Length > 0 ? session.Address : "standalone";
        return $"{NumberOf(session.Rid)}  {address,-15}  {string.Join(", ", parts)}";
    }

    private static string NumberOf(ulong rid) => rid.ToString("x16", CultureInfo.InvariantCulture);
}
