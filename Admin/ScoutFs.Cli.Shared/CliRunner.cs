using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cli.Shared;

/// <summary>Runs another command line of <c>scoutfs</c> in this process, and returns its exit code.</summary>
internal delegate Task<int> CliRunner(string[] args, CliConsole console, CancellationToken cancellationToken);
