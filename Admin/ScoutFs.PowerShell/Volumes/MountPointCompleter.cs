using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Language;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Completes mount points.</summary>
public sealed class MountPointCompleter : IArgumentCompleter
{
    /// <inheritdoc/>
    public IEnumerable<CompletionResult> CompleteArgument(
        string commandName,
        string parameterName,
        string wordToComplete,
        CommandAst commandAst,
        IDictionary fakeBoundParameters) => Complete("Get-ScoutFsVolume", "MountPoint", wordToComplete);

    /// <summary>Completes from a property of a cmdlet's output.</summary>
    internal static IEnumerable<CompletionResult> Complete(
        string cmdlet, string property, string word, params (string Name, object? Value)[] parameters)
    {
        using var shell = System.Management.Automation.PowerShell.Create(RunspaceMode.CurrentRunspace);
        _ = shell.AddCommand(cmdlet);
        foreach (var (name, value) in parameters.Where(parameter => parameter.Value is not null))
            _ = shell.AddParameter(name, value);
        string start = word.Trim('\'', '"');
        var texts = shell.Invoke().Select(found => found.Properties[property]?.Value as string).OfType<string>();
        return
        [
            .. texts.Where(text => text.StartsWith(start, StringComparison.OrdinalIgnoreCase))
                .Distinct()
                .OrderBy(text => text, StringComparer.Ordinal)
                .Select(text => new CompletionResult(
                    text.IndexOfAny([' ', '\'', '(']) < 0 ? text : $"'{text.Replace("'", "''")}'",
                    text,
                    CompletionResultType.ParameterValue,
                    text)),
        ];
    }
}
