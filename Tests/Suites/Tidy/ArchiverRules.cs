using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ScoutFs.Tidy;

/// <summary>Keeps the archiver from bypassing the owners of its invariants: see docs/internals/archiver.md.</summary>
public static class ArchiverRules
{
    /// <summary>The archiver's program.</summary>
    public const string Folder = "Archiver/ScoutFs.Archiver/";

    private const string Table = "Stores/ObjectKind.cs";

    // The projects that share the archiver's namespace and layers.
    private static readonly string[] Projects =
        [Folder, "Archiver/ScoutFs.Archiver.Storage/", "Archiver/ScoutFs.Archiver.Tape/"];

    // The files that may split text at "/": the table of object kinds, and those that handle paths or URLs.
    private static readonly string[] Splitters =
    [
        "Stores/ObjectKind.cs", "Stores/StoreKeys.cs", "Settings/", "Planning/", "Volumes/", "Files/VolumePaths.cs",
        "Verifying/SalvagedPaths.cs", "Archiving/ExclusionReview.cs", "Commands/InitCommand.cs",
        "Commands/TapeListCommands.cs", "Accounting/UsageReport.cs", "Health/PolicyCheck.cs",
        "Commands/HistoryCommand.cs",
    ];

    // A type or member, and the files or folders that may use it.
    private static readonly Dictionary<string, string[]> Symbols = new()
    {
        ["IArchiveVolume.ReleaseAsync"] = ["Releasing/ReleaseGate.cs"],
        ["IArchiveVolume.ChangeXattrsAsync"] = ["Accounting/DerivedXattrs.cs"],
        ["ClientVolume"] = ["Volumes/", "Sessions/ArchiverHost.cs"],
        ["ArchiveView.EraseAsync"] = ["Deleting/DeletionExecutor.cs"],
        ["ArchiveStore.EraseAsync"] = ["Deleting/DeletionExecutor.cs"],
        ["IObjectStore.DeleteAsync"] = ["Stores/", "TapeStores/", "StoreSets/"],
        ["ForwardingStore.DeleteAsync"] = ["Stores/", "StoreSets/"],
        ["ArchiverHost.OpenStore"] = ["Sessions/ArchiverHost.cs", "Sessions/TrackedStores.cs"],
        ["TrackedStores.Open"] = ["Commands/InitCommand.cs", "Commands/KeyCommands.cs", "Commands/UpgradeCommand.cs"],
        ["ArchiverHost.OpenMedium"] = ["Sessions/ArchiverHost.cs"],
        ["AgeIdentity.ToFile"] = ["Stores/Keyring.cs", "Stores/KeyHolders.cs", "Commands/KeyCommands.cs"],
        ["AzureStore"] = ["Stores/", "Settings/StoreSettings.cs"],
        ["StoreSettings.Open"] = ["Sessions/ArchiverHost.cs"],
        ["DirectoryStore"] = ["Stores/", "Settings/StoreSettings.cs"],
        ["S3Store"] = ["Stores/", "Settings/StoreSettings.cs"],
        ["DeletionExecutor.DeleteReplacedAsync"] = ["Deleting/", "Replication/", "Verifying/CatalogueRepair.cs"],
        ["DeletionExecutor.DiscardUnpublishedAsync"] =
            ["Replication/", "Archiving/ContainerPacker.cs", "Cleaning/ContainerReclaimer.cs"],
        ["StoreLabel.WriteAsync"] = ["Deleting/DeletionExecutor.cs"],
        ["HistoryCoverage.FolderOf"] = ["Retention/"],
        ["IArchiveVolume.WriteNoteAsync"] = ["StoreSets/FailureLedger.cs"],
        ["ArchiverSession.OpenAsync"] =
            ["Commands/ArchiverCommand.cs", "Commands/RunCommand.cs", "Commands/DryRun.cs", "Explorer/", "Hosting/"],
        ["CopyEvidence.Proves"] = ["Replication/ObjectCheck.cs"],
        ["CopyEvidence.RecordAsync"] = ["Contents/ContentsArchive.cs", "Contents/ContainerWriter.cs"],
        ["ObjectCheck.HasEvidenceAsync"] = ["Replication/CopyCheck.cs", "Replication/ObjectCheck.cs"],
        ["DiskOwnership"] = ["Ownership/"],
        ["VolumeClaims.RevokeAsync"] = ["Ownership/Retirement.cs"],
        ["StoreKeys.Retention"] = ["Retention/ArchiveRetention.cs"],
        ["ArchiverHost.OpenTapeCache"] = ["Commands/TapeListCommands.cs", "Commands/TapeStateCommands.cs"],
        ["TapeCache.WritePlaceAsync"] = ["TapeMoving/"],
        ["MountedTape.RelabelAsync"] = ["TapeMoving/CartridgeLabeling.cs"],
        ["TapeLibrary.TakeOverAsync"] = ["TapeMoving/JobRunner.cs"],
        ["CleanSettings.Keep"] = ["Retention/ArchiveRetention.cs"],
        ["ArchiveRetention.ChangeTo"] = ["Commands/RetentionCommand.cs"],
        ["StoreSet.InReadOrder"] = ["StoreSets/", "Contents/RecallSources.cs", "Replication/"],
        ["InodeHistory.Of"] = ["Cleaning/Expiry.cs"],
        ["InodeHistory.At"] = ["Rebuilding/VolumeRebuild.cs", "Files/"],
        ["TimeProvider.System"] = ["Sessions/ArchiverHost.cs", "Commands/FileOutput.cs"],
        ["DateTimeOffset.UtcNow"] = [],
        ["DateTime.UtcNow"] = [],
        ["Guid.NewGuid"] = ["Primitives/UniqueIds.cs"],
    };

    // A folder of the store, and the file that may name it.
    private static readonly Dictionary<string, string> Keys = new()
    {
        ["problems/"] = "StoreSets/DamageLedger.cs",
        ["retention/"] = "Stores/StoreKeys.cs",
        ["history/"] = "Retention/HistoryCoverage.cs",
        ["claims/"] = "Ownership/VolumeClaims.cs",
    };

    /// <summary>Whether a source is a certain file, or in a certain folder, of any project of the archiver.</summary>
    public static bool IsIn(SourceFile file, string path) => Projects.Any(project => file.IsBelow(project + path));

    /// <summary>Every use of a restricted symbol or key outside its owner, and every downcast of a store.</summary>
    /// <param name="all">All sources of the archiver.</param>
    /// <param name="examined">Those of them to check.</param>
    public static IEnumerable<Violation> Check(IEnumerable<SourceFile> all, IEnumerable<SourceFile> examined)
    {
        var compilation = Layering.Compile(
            all.Concat(SourceTree.CSharp.Where(file => file.IsBelow("Archiver/ScoutFs.Tape/"))));
        return examined.SelectMany(file => CheckFile(file, compilation.GetSemanticModel(file.Tree)));
    }

    private static IEnumerable<Violation> CheckFile(SourceFile file, SemanticModel model)
    {
        var words = Symbols.Keys.Select(name => name.Split('.')[^1]).ToHashSet();
        foreach (var name in file.Root.DescendantNodes().OfType<SimpleNameSyntax>())
        {
            bool isCast = IsCastTarget(name);
            if (!isCast && !words.Contains(name.Identifier.Text))
                continue;
            var found = model.GetSymbolInfo(name, CancellationToken.None);
            var symbol = found.Symbol ?? found.CandidateSymbols.FirstOrDefault();
            string id = $"{symbol?.ContainingType?.Name}.{symbol?.Name}".TrimStart('.');
            if (isCast && symbol is ITypeSymbol type && type.AllInterfaces.Any(one => one.Name == "IObjectStore"))
                yield return file.At(name, $"downcasts a store to {name}: add a member to the base type instead");
            if (Symbols.TryGetValue(id, out string[]? owners) && !owners.Any(owner => IsIn(file, owner)))
                yield return file.At(name, $"{id} may be used only in [{string.Join(", ", owners)}]");
        }

        foreach (var call in file.Root.DescendantNodes().OfType<InvocationExpressionSyntax>())
        {
            if (TakesKeyApart(call) && !Splitters.Any(owner => IsIn(file, owner)))
                yield return file.At(call, "takes a key apart: ask ObjectKind; for a path, extend Splitters");
        }

        foreach (var token in file.Root.DescendantTokens().Where(_ => !IsIn(file, Table)))
        {
            if (Keys.TryGetValue(token.ValueText.TrimStart('/'), out string? owner) && !IsIn(file, owner))
                yield return file.At(token, $"only {owner} may name the objects in {token.ValueText}");
        }
    }

    private static bool TakesKeyApart(InvocationExpressionSyntax call) =>
        call is { Expression: MemberAccessExpressionSyntax member, ArgumentList.Arguments: [var first, ..] }
        && first.Expression is LiteralExpressionSyntax { Token.ValueText: var text }
        && member.Name.Identifier.Text switch
        {
            "Split" or "IndexOf" or "LastIndexOf" => text is ['/', ..] or [_, .., not '/', '/'],
            "StartsWith" or "EndsWith" or "Contains" or "Replace" => text is ".map" or ['/', _, ..] or [_, .., '/'],
            _ => false,
        };

    private static bool IsCastTarget(SyntaxNode name) => name.Parent switch
    {
        CastExpressionSyntax cast => cast.Type == name,
        BinaryExpressionSyntax test => test.Kind() is SyntaxKind.IsExpression or SyntaxKind.AsExpression,
        QualifiedNameSyntax or NullableTypeSyntax => IsCastTarget(name.Parent),
        var parent => parent is PatternSyntax,
    };
}
