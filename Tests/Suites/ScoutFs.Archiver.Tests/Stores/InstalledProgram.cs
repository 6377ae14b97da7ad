using System;
using System.IO;
using System.Linq;
using NUnit.Framework;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>Finds the outside programs that judge the stores.</summary>
internal static class InstalledProgram
{
    /// <summary>Returns the path of one; the test is left out where it is not installed.</summary>
    public static string Require(string name, string installation) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(File.Exists) ?? throw new IgnoreException($"{name} is missing: {installation}");
}
