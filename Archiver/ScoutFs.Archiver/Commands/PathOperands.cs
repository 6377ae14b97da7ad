using System.CommandLine;
using System.Linq;

namespace ScoutFs.Archiver.Commands;

/// <summary>Checks operands that are paths.</summary>
internal static class PathOperands
{
    /// <summary>Rejects empty paths and unknown options, which the parser would take for paths: a command must not
    /// change files although the user typed "--dry-run".</summary>
    public static void Validate(Argument paths) => paths.Validators.Add(result =>
    {
        foreach (string path in result.Tokens.Select(token => token.Value))
        {
            if (path.Length == 0)
                result.AddError("A path is empty.");
            else if (path[0] == '-')
                result.AddError($"Unknown option '{path}'. For a file of that name write './{path}'.");
        }
    });
}
