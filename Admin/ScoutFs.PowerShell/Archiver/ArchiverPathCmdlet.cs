using System.Collections.Generic;
using System.Management.Automation;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A cmdlet for existing files and trees. It collects piped paths, so that one process serves many.</summary>
public abstract class ArchiverPathCmdlet : ArchiverCmdlet
{
    /// <summary>Files are named by paths as they are.</summary>
    protected const string ByLiteralPath = "LiteralPath";

    // A command line has at most 32,767 characters on Windows, including quotes.
    private const int MaxCharacters = 16_000;

    private readonly List<string> _pending = [];
    private int _characters;

    /// <summary>The files.</summary>
    [Parameter(ParameterSetName = "Path", Mandatory = true, Position = 0, ValueFromPipeline = true, HelpMessage =
        "Files of the archived volume, with wildcards. A directory stands for all files below it.")]
    [SupportsWildcards]
    public string[] Path { get; set; } = [];

    /// <summary>The files, without wildcards.</summary>
    [Parameter(ParameterSetName = ByLiteralPath, Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Files or directories exactly as written, such as those from Get-ChildItem.")]
    [Alias("PSPath", "FullName")]
    public string[] LiteralPath { get; set; } = [];

    /// <summary>Whether to work on a path; it may prompt.</summary>
    internal virtual bool Accepts(string path) => true;

    /// <summary>Works on as many full paths as fit on a command line.</summary>
    internal abstract void RunFor(string[] paths);

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ParameterSetName == ByLiteralPath)
        {
            foreach (string path in LiteralPath)
                Add(FullPathOf(path)!);
            return;
        }

        foreach (string path in Path)
            Try(path, () => Expand(path).ForEach(Add));
    }

    /// <inheritdoc/>
    protected override void EndProcessing() => Flush();

    private void Add(string path)
    {
        if (!Accepts(path))
            return;
        if (_characters + path.Length > MaxCharacters)
            Flush();
        _pending.Add(path);
        _characters += path.Length;
    }

    private void Flush()
    {
        string[] paths = [.. _pending];
        _pending.Clear();
        _characters = 0;
        if (paths.Length > 0)
            Try(null, () => RunFor(paths));
    }
}
