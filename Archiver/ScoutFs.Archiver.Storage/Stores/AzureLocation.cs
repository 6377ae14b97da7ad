using System;

namespace ScoutFs.Archiver.Stores;

/// <summary>How the archiver authenticates to Azure. It never tries another way.</summary>
internal enum AzureAuth
{
    /// <summary>A key of the storage account.</summary>
    Key,

    /// <summary>A shared access signature.</summary>
    Sas,

    /// <summary>The client secret of an Entra application.</summary>
    ClientSecret,

    /// <summary>The managed identity of this host.</summary>
    ManagedIdentity,
}

/// <summary>An archive in Azure Blob Storage.</summary>
/// <param name="Url">An existing container and an optional prefix, ending in "/".</param>
/// <param name="Auth">The kind of credentials.</param>
/// <param name="CredentialsFile">Has the key, token or secret.</param>
internal sealed record AzureLocation(Uri Url, AzureAuth Auth, string CredentialsFile)
{
    /// <summary>The Entra tenant of a client secret.</summary>
    public string TenantId { get; init; } = "";

    /// <summary>The application, or a user-assigned managed identity.</summary>
    public string ClientId { get; init; } = "";

    /// <summary>The Entra service; null: that of the public cloud.</summary>
    public Uri? Authority { get; init; }

    /// <summary>Where file data belongs; null: all objects have the account's default tier.</summary>
    public BlobTier? Tier { get; init; }
}
