using System.IO;
using System.Net;

namespace ScoutFs.Hosting;

/// <summary>How a <see cref="WebListener"/> is protected. A path is absolute, or empty for none.</summary>
/// <param name="Certificate">The TLS server certificate, followed by any intermediate certificates.</param>
/// <param name="Key">Its private key; empty if it is in the same file.</param>
/// <param name="ClientCa">The CAs that a client's certificate must come from.</param>
/// <param name="TokenFile">The bearer token that a client must send.</param>
/// <param name="AllowsInsecure">Any address may be used without TLS and authentication.</param>
public sealed record ListenerSettings(
    string Certificate = "", string Key = "", string ClientCa = "", string TokenFile = "", bool AllowsInsecure = false)
{
    /// <summary>The group of the configuration that has these settings.</summary>
    public string Group { get; private init; } = "metrics";

    /// <summary>Reads the group "metrics". It does not open the files.</summary>
    /// <exception cref="NodeException">A setting is invalid.</exception>
    public static ListenerSettings Read(SettingsReader reader) => ReadSecure(reader, "metrics") with
    {
        AllowsInsecure = reader.Choice("metrics:allowInsecure", ("true", true), ("false", false)),
    };

    /// <summary>The same for a group that has no key allowInsecure.</summary>
    /// <exception cref="NodeException">A setting is invalid.</exception>
    public static ListenerSettings ReadSecure(SettingsReader reader, string group)
    {
        var settings = new ListenerSettings(
            ReadPath($"{group}:certificate"),
            ReadPath($"{group}:key"),
            ReadPath($"{group}:clientCa"),
            ReadPath($"{group}:tokenFile"));
        if (settings is { Certificate: "", Key: not "" })
            throw reader.Refusal($"{group}:key", $"it needs {group}.certificate");
        if (settings is { Certificate: "", ClientCa: not "" })
            throw reader.Refusal($"{group}:clientCa", $"client certificates need TLS, so set {group}.certificate too");
        return settings with { Group = group };

        string ReadPath(string key)
        {
            string path = reader.Text(key, "");
            return path.Length == 0 || Path.IsPathFullyQualified(path)
                ? path
                : throw reader.Refusal(key, "it must be the absolute path of a file");
        }
    }

    /// <summary>Parses the address for health and metrics, and checks that these settings allow it.</summary>
    /// <param name="text">The address and port; empty: none.</param>
    /// <param name="address">The address; null if there is none or it is refused.</param>
    /// <returns>Null, or the rule that the address breaks.</returns>
    public string? FindFault(string text, out IPEndPoint? address)
    {
        address = null;
        if (text.Length == 0)
            return null;
        if (!IPEndPoint.TryParse(text, out var parsed) || parsed.Port == 0)
            return "it must be an IP address with a port, such as 127.0.0.1:9117";
        if (IsExposed(parsed) && !AllowsInsecure)
        {
            return "it must be a loopback address, such as 127.0.0.1:9117, unless the configuration has "
                + "metrics.certificate and also metrics.tokenFile or metrics.clientCa. To serve other hosts without "
                + "TLS and authentication, set metrics.allowInsecure to true";
        }

        address = parsed;
        return null;
    }

    /// <summary>Whether other hosts could reach an address without both TLS and authentication.</summary>
    public bool IsExposed(IPEndPoint address) => !IPAddress.IsLoopback(address.Address)
        && (Certificate.Length == 0 || (ClientCa.Length == 0 && TokenFile.Length == 0));
}
