using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Fencing.Redfish;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>Checks the fence program or the Redfish file of a host that joins a cluster, installs it, and passes it on
/// to later hosts through the <see cref="JoinSecret"/>.</summary>
/// <param name="console">Receives warnings.</param>
/// <param name="test">Has the host's mount options.</param>
internal sealed class FencingSetup(CliConsole console, FencingTest test)
{
    private const string ProgramRole = "fence program";
    private const UnixFileMode ScriptMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private byte[] _script = [];
    private string _redfish = "";
    private bool _isInstalled = true;

    /// <summary>Makes all checks, and changes nothing.</summary>
    /// <param name="source">The Redfish file that the administrator has named; null: none.</param>
    /// <param name="secret">What the first host has stored; null on that host, and without the join token.</param>
    /// <param name="slots">The quorum slots.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="VolumeException">This host could not fence.</exception>
    public async Task PlanAsync(
        string? source, JoinSecret? secret, IReadOnlyList<QuorumSlot> slots, CancellationToken cancellationToken)
    {
        string[] hosts = [.. slots.Select(static slot => slot.AddressText).Distinct()];
        var checks = test.Method switch
        {
            "program" => await PlanProgramAsync(secret, hosts, cancellationToken),
            "redfish" => await PlanRedfishAsync(source, secret, hosts, cancellationToken),
            _ => [],
        };
        var texts = checks.ToLookup(
            static one => one.Check.Verdict, static one => $"fencing {one.Address}: {one.Check.Text}");
        if (texts[FenceVerdict.Failed].Any())
        {
            throw new VolumeException(
                FsError.Invalid,
                "This host failed the preflight checks, and nothing was changed. "
                + string.Join(' ', texts[FenceVerdict.Failed]));
        }

        // A controller that is down must not keep a host from joining.
        foreach (string text in texts[FenceVerdict.Inaccessible])
            console.Note($"Preflight: {text}");
    }

    /// <summary>Adds what later hosts need to the secret of a new cluster.</summary>
    public JoinSecret AddTo(JoinSecret secret) => secret with
    {
        FenceProgram = test.Method == "program" ? test.Program.FilePath : "",
        FenceScript = _script,
        Redfish = _redfish,
    };

    /// <summary>Writes the planned file, if the host lacks it.</summary>
    public void Install()
    {
        if (_isInstalled)
            return;
        if (test.Method == "redfish")
        {
            string next = $"{test.RedfishPath}.new";
            TrustedPaths.CreateDirectory(Path.GetDirectoryName(next)!, "configuration folder");
            File.Delete(next);
            PrivateFile.Create(next, Encoding.UTF8.GetBytes(_redfish));
            File.Move(next, test.RedfishPath);
            console.Note($"Installed the {RedfishFile.Role} {test.RedfishPath}, which only administrators can read. "
                + "Later changes must be made in that file on every host.");
            return;
        }

        ClusterHost.Replace(test.Program.FilePath, ProgramRole, _script, ScriptMode);
        console.Note(
            $"Installed the fence program {test.Program.FilePath} as it was when the cluster was created. Check "
            + "that it is still correct, and that this host has the tools and passwords that it uses.");
    }

    private async Task<(string Address, FenceCheck Check)[]> PlanProgramAsync(
        JoinSecret? secret, string[] hosts, CancellationToken cancellationToken)
    {
        string path = test.Program.FilePath;
        if (path == secret?.FenceProgram && !Path.Exists(path) && !secret.FenceScript.IsEmpty)
        {
            TrustedPaths.RequireExistingPart(path, ProgramRole);
            (_script, _isInstalled) = (secret.FenceScript.ToArray(), false);
            return FenceProgramFile.FindMissingInterpreter(path, _script) is { } missing
                ? throw new VolumeException(FsError.NotFound, missing)
                : [];
        }

        if (!Path.Exists(path))
        {
            throw new VolumeException(
                FsError.NotFound,
                $"The fence program {path} does not exist. Install it, or name another one with --fence-program.");
        }

        TrustedPaths.RequireProgram(path, ProgramRole);
        if (await test.Program.FindFaultAsync(cancellationToken) is { } fault)
            throw new VolumeException(FsError.Invalid, fault);
        byte[] bytes = FenceProgramFile.ReadHead(path, JoinSecret.MaxScriptBytes + 1);
        if (bytes.Length <= JoinSecret.MaxScriptBytes
            && (bytes is [(byte)'#', (byte)'!', ..] || FenceProgramFile.IsPowerShell(path)))
            _script = bytes;
        return await test.CheckProgramAsync(hosts, cancellationToken);
    }

    private async Task<(string Address, FenceCheck Check)[]> PlanRedfishAsync(
        string? source, JoinSecret? secret, string[] hosts, CancellationToken cancellationToken)
    {
        string path = test.RedfishPath;
        TrustedPaths.RequireExistingPart(path, RedfishFile.Role);
        _isInstalled = Path.Exists(path);
        var given = source is null ? null : RedfishFile.ReadSource(source);
        var file = _isInstalled ? RedfishFile.ReadInstalled(path)
            : given ?? (secret is { Redfish.Length: > 0 } ? RedfishFile.Parse(secret.Redfish, path) : null)
            ?? throw new VolumeException(
                FsError.NotFound,
                $"fence=redfish needs the controller of each node, and {path} does not exist. Name a "
                + $"{RedfishFile.Role} with --redfish.");

        // Other volumes of this host may use the installed file.
        if (given is not null && !file.Includes(given))
        {
            throw new VolumeException(
                FsError.Exists, $"{path} exists and differs from {source}. Edit or delete it, or leave out --redfish.");
        }

        if (!HostAddresses.All().Overlaps(file.Addresses))
        {
            throw new VolumeException(
                FsError.Invalid,
                $"The {RedfishFile.Role} has no entry for an address of this host, so no node could fence it. Add one "
                + "on all hosts, and name the new file here with --redfish.");
        }

        var checks = await test.CheckRedfishAsync(file, hosts, cancellationToken);
        if (checks.Any(static one => one.Check.Verdict == FenceVerdict.Failed))
            return checks;
        _redfish = (await test.Power.RecordUuidsAsync(file, cancellationToken)).ToJson();
        return Encoding.UTF8.GetByteCount(_redfish) <= JoinSecret.MaxScriptBytes ? checks : throw new VolumeException(
            FsError.Invalid,
            $"With its CA certificates, the {RedfishFile.Role} exceeds {JoinSecret.MaxScriptBytes / 1024} KiB. Give "
            + "\"ca\" once for all nodes, with only the certificates that the controllers need.");
    }
}
