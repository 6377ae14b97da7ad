using NUnit.Framework;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>The tests of every store, on a directory.</summary>
[TestFixture]
internal sealed class DirectoryObjectStoreTests() : ObjectStoreTests("directory");
