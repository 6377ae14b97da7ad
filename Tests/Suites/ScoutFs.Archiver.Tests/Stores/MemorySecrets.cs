using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Age;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>The key files of a host.</summary>
internal sealed class MemorySecrets : SecretFiles
{
    public const string KeyFile = "/key";

    public string RecoveryFile => Files.Keys.Single(path => path != KeyFile);

    public Dictionary<string, string> Files { get; } = [];

    public override string? Read(string path, bool isConfigured) => Files.GetValueOrDefault(path);

    public override void Create(string path, string text) => Files.Add(path, text);

    public AgeIdentity KeyOf(string path) => AgeIdentity.ParseFile(Files[path]).Single();

    /// <summary>Sets up an encrypted store on a medium.</summary>
    public async Task<EncryptedStore> EncryptAsync(IObjectStore medium)
    {
        var store = new EncryptedStore(medium, KeyFile, this) { Keyring = { IsBeingSetUp = true } };
        await store.Keyring.SetUpAsync(default);
        return store;
    }
}
