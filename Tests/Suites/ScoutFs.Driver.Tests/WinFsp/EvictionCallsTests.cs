using System;
using System.IO;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Hosting;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>The Windows calls of a name eviction, on an ordinary directory.</summary>
internal sealed class EvictionCallsTests
{
    [Test]
    public void Delete_OfAReadOnlyFile_HappensOnlyOnWindowsAndIfConfirmed([Values] bool isConfirmed)
    {
        var directory = Directory.CreateTempSubdirectory();
        string path = Path.Combine(directory.FullName, "f");
        File.WriteAllText(path, "text");
        File.SetAttributes(path, FileAttributes.ReadOnly);
        EvictionCalls.Evict(directory.FullName, @"\f", [null, @"\unused"], () => isConfirmed);
        bool exists = File.Exists(path);
        if (exists)
            File.SetAttributes(path, FileAttributes.Normal);
        directory.Delete(recursive: true);
        Assert.That(exists, Is.EqualTo(!(isConfirmed && OperatingSystem.IsWindows())));
    }
}
