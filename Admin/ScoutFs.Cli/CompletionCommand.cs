using System.CommandLine;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli;

/// <summary><c>completion</c>: prints a shell completion script.</summary>
/// <remarks>
/// The scripts query scoutfs through System.CommandLine's [suggest] directive, so they never go out of date. When there
/// are no suggestions, the shell falls back to completing file names.
/// </remarks>
internal static class CompletionCommand
{
    private const string Bash = """
        _scoutfs_complete() {
            local word="${COMP_WORDS[COMP_CWORD]}" suggestion
            COMPREPLY=()
            while IFS= read -r suggestion; do
                [[ "$suggestion" == -* && "$word" != -* ]] && continue
                [[ "$suggestion" == "$word"* ]] && COMPREPLY+=("$suggestion")
            done < <(scoutfs "[suggest:$COMP_POINT]" "$COMP_LINE" 2>/dev/null)
        }
        complete -o bashdefault -o default -F _scoutfs_complete scoutfs
        """;

    private const string Zsh = """
        #compdef scoutfs
        _scoutfs() {
            local line="$words" suggestion
            local -a suggestions
            for suggestion in "${(@f)$(scoutfs "[suggest:${#line}]" "$line" 2>/dev/null)}"; do
                [[ "$suggestion" == -* && "$words[CURRENT]" != -* ]] && continue
                [[ -n "$suggestion" ]] && suggestions+=("$suggestion")
            done
            compadd -- $suggestions || _files
        }
        compdef _scoutfs scoutfs
        """;

    private const string Fish = """
        function __scoutfs_complete
            set -l line (commandline -cp)
            set -l word (commandline -ct)
            for suggestion in (scoutfs "[suggest:"(string length -- "$line")"]" "$line" 2>/dev/null)
                if not string match -q -- '-*' $suggestion; or string match -q -- '-*' "$word"
                    echo $suggestion
                end
            end
        end
        complete -c scoutfs -a '(__scoutfs_complete)'
        """;

    private const string PowerShell = """
        Register-ArgumentCompleter -Native -CommandName scoutfs -ScriptBlock {
            param($word, $ast, $cursor)
            scoutfs "[suggest:$cursor]" "$ast" 2>$null |
                Where-Object { -not ($_.StartsWith('-') -and -not $word.StartsWith('-')) } |
                ForEach-Object {
                    [System.Management.Automation.CompletionResult]::new($_, $_, 'ParameterValue', $_)
                }
        }
        """;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var shell = new Argument<string>("SHELL") { Description = "bash, zsh, fish or pwsh." };
        _ = shell.AcceptOnlyFromAmong("bash", "zsh", "fish", "pwsh");
        var command = new CliCommand("completion", "Prints a shell completion script for scoutfs.")
        {
            Examples =
            {
                new("completion bash > /etc/bash_completion.d/scoutfs", "Install for new bash sessions"),
                new("completion zsh > ~/.zfunc/_scoutfs", "Install for zsh, with ~/.zfunc in fpath"),
                new("completion fish > ~/.config/fish/completions/scoutfs.fish", "Install for fish"),
                new("completion pwsh | Out-String | Invoke-Expression", "Enable in this PowerShell session"),
            },
        };
        command.Add(shell);
        command.OnRun((parse, console, _) =>
        {
            string script = parse.GetRequiredValue(shell) switch
            {
                "bash" => Bash,
                "zsh" => Zsh,
                "fish" => Fish,
                _ => PowerShell,
            };
            console.Print(script);
            return Task.FromResult(0);
        });
        return command;
    }
}
