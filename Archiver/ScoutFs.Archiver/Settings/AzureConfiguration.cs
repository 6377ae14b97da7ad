using System;
using System.Linq;
using System.Text.Json;
using Azure.Storage.Blobs;
using ScoutFs.Archiver.Stores;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Settings;

/// <summary>Reads the group "azure" of a store.</summary>
internal static class AzureConfiguration
{
    /// <summary>Returns null if it has no URL.</summary>
    public static AzureLocation? TryRead(SettingsReader reader, string key)
    {
        string url = reader.Text($"{key}:url", ""), file = reader.SecretFile($"{key}:credentialsFile") ?? "";
        string tenant = reader.Text($"{key}:tenantId", ""), client = reader.Text($"{key}:clientId", "");
        string authority = reader.Text($"{key}:authority", "");
        var auth = ReadChoice<AzureAuth>(reader, $"{key}:auth") ?? AzureAuth.Key;
        var tier = ReadChoice<BlobTier>(reader, $"{key}:tier");
        if (url.Length == 0)
            return null;
        if (TryParse(url) is not { } address || string.IsNullOrEmpty(new BlobUriBuilder(address).BlobContainerName))
        {
            throw reader.Refusal(
                $"{key}:url", "it must be https://ACCOUNT.blob.core.windows.net/CONTAINER/PREFIX, without a token");
        }

        if (auth == AzureAuth.ManagedIdentity != (file.Length == 0))
        {
            throw reader.Refusal($"{key}:credentialsFile", file.Length == 0
                ? "it must name the file with the account key, SAS token or client secret (--credentials of \"init\")"
                : "a managed identity has none");
        }

        if (auth == AzureAuth.ClientSecret && (tenant.Length == 0 || client.Length == 0))
            throw reader.Refusal($"{key}:auth", "it also needs tenantId and clientId");
        return new AzureLocation(address, auth, file)
        {
            TenantId = tenant,
            ClientId = client,
            Tier = tier,
            Authority = authority.Length == 0 ? null : TryParse(authority)
                ?? throw reader.Refusal($"{key}:authority", "it must be an address that begins with https://"),
        };
    }

    // A token must not cross a network in plain text.
    private static Uri? TryParse(string text) =>
        Uri.TryCreate(text.TrimEnd('/') + "/", UriKind.Absolute, out var url)
        && url is { Query: "", Fragment: "", UserInfo: "" }
        && (url.Scheme == "https" || (url.Scheme == "http" && url.IsLoopback))
            ? url
            : null;

    private static T? ReadChoice<T>(SettingsReader reader, string key)
        where T : struct, Enum => reader.Text(key, "").Length == 0
        ? null
        : reader.Choice<T>(
            key, [.. Enum.GetValues<T>().Select(one => (JsonNamingPolicy.CamelCase.ConvertName($"{one}"), one))]);
}
