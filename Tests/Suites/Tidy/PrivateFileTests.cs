using System;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>The product creates files through <c>PrivateFile</c>, unless a source is listed here.</summary>
public sealed partial class PrivateFileTests
{
    private static readonly string[] Folders =
        ["Installer/", "Samples/", "Admin/ScoutFs.Cli.SelfTest/", "Platform/ScoutFs.Platform/Permissions/"];

    private static readonly string[] Sources =
    [
        // These write below a private directory.
        "DirectoryStore", "ExportTargetPortable", "LastKnownIds", "ScrubStore",

        // These write no data of a volume.
        "build", "DirectoryAccess", "FuseMountPoint", "LocalFiles", "LocalMountRegistry", "NameLock", "NodeLog",
        "NodePipes", "NodeSockets",
    ];

    [Test]
    public void Files_ThatTheProductCreates_ArePrivate() => Report.None(
        from file in SourceTree.CSharp
        where ProjectRules.IsProduct(file) && !Folders.Any(folder => file.IsBelow(folder))
            && !Sources.Contains(Path.GetFileNameWithoutExtension(file.Path))
        from Match match in Creation().Matches(file.Text)
        select file.At(
            file.Text.AsSpan(0, match.Index).Count('\n') + 1,
            $"{match.Value}: use PrivateFile, or list the source in PrivateFileTests if it writes no volume's data"));

    [GeneratedRegex(@"\bFile(?<!PrivateFile\.Open.*)(Mode\.(Create|OpenOrCreate|Append)|\.(Create(Text)?\(|WriteAll|"
        + "Append|OpenWrite|Copy))")]
    private static partial Regex Creation();
}
