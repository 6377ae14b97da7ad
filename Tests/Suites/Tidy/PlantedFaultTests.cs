using System;
using System.IO;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Testing.Faults;

namespace ScoutFs.Tidy;

/// <summary>The faults that <c>soak faults</c> plants still fit the sources.</summary>
public sealed class PlantedFaultTests
{
    [Test]
    public void Fault_OfTheCatalogue_CanBePlanted()
    {
        var sources = PlantedFaults.All.SelectMany(static fault => fault.Changes).Select(static change => change.File)
            .Distinct()
            .ToDictionary(static file => file, static file => File.ReadAllText(SourceTree.Absolute(file))
                .ReplaceLineEndings("\n"));
        Assert.Multiple(() =>
        {
            foreach (var (fault, change) in PlantedFaults.All.SelectMany(
                static fault => fault.Changes.Select(change => (fault, change))))
            {
                string? changed = change.Apply(sources[change.File], "true");
                Assert.That(
                    changed,
                    Is.Not.Null,
                    $"{fault.Id} changes a text that {change.File} does not have once. Find where the fault would be "
                    + "now, and say so in PlantedFaults.cs.");
                sources[change.File] = changed ?? sources[change.File];
            }
        });
    }

    [Test]
    public void Copy_Renewed_IsLikeTheSources()
    {
        string folder = Directory.CreateTempSubdirectory("scoutfs-planted-").FullName;
        string sources = Path.Combine(folder, "sources");
        string copy = Path.Combine(folder, "copy");
        try
        {
            Write(sources, "Core/Old.cs", "class Old;");
            Write(sources, "Gone/Inner/File.cs", "class Gone;");
            Write(sources, "Core/Changed.cs", "class Before;");
            Write(sources, "Core/Faulty.cs", "class Faulty;");
            PlantedFaultCopy.Renew(sources, copy, ["Core/Faulty.cs", "Core/Planted.cs"]);
            Write(copy, "Core/Planted.cs", "class Planted;");
            Write(copy, "Core/Faulty.cs", "class Faulty { bool planted; }");
            Write(copy, "artifacts/built", "");

            // A renamed file has the time that it had before; a folder goes with all that was in it.
            File.Move(Path.Combine(sources, "Core/Old.cs"), Path.Combine(sources, "Core/New.cs"));
            Directory.Delete(Path.Combine(sources, "Gone"), recursive: true);
            Write(sources, "Core/Changed.cs", "class After;");
            File.SetLastWriteTimeUtc(Path.Combine(sources, "Core/Changed.cs"), DateTime.UnixEpoch);
            PlantedFaultCopy.Renew(sources, copy, ["Core/Planted.cs"]);
            Assert.That(
                Directory.GetFiles(copy, "*", SearchOption.AllDirectories)
                    .Select(file => Path.GetRelativePath(copy, file).Replace('\\', '/'))
                    .Order(StringComparer.Ordinal),
                Is.EqualTo(new[]
                {
                    "Core/Changed.cs", "Core/Faulty.cs", "Core/New.cs", "Core/Planted.cs", "artifacts/built",
                }));
            Assert.That(File.ReadAllText(Path.Combine(copy, "Core/Changed.cs")), Is.EqualTo("class After;"));
            Assert.That(
                File.ReadAllText(Path.Combine(copy, "Core/Faulty.cs")),
                Is.EqualTo("class Faulty;"),
                "a fault that is planted no longer is gone");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void Write(string folder, string name, string text)
    {
        string path = Path.Combine(folder, name);
        _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
