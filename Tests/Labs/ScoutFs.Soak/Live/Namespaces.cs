using System;
using System.Diagnostics;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Live;

/// <summary>A network, a table of mounts and a host name that the rest of this machine does not see. They end with this
/// program.</summary>
internal sealed class Namespaces : IDisposable
{
    private readonly Programs _programs = new();
    private readonly Process _holder;

    public Namespaces()
    {
        string[] arguments = ["--net", "--mount", "--uts", "sh", "-c", "echo; exec cat"];
        _holder = Process.Start(new ProcessStartInfo("unshare", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        if (_holder.StandardOutput.ReadLine() is null)
            throw new SoakFailure("Namespaces cannot be made. That takes root.");
    }

    /// <summary>A process that is in them.</summary>
    public string Id => $"{_holder.Id}";

    /// <summary>Arguments of nsenter that lead into them.</summary>
    public string[] Entry => ["--target", Id, "--net", "--mount", "--uts"];

    /// <summary>Runs a program in them, as <see cref="Programs.Run"/> does.</summary>
    public string Run(params string[] command) => _programs.Run("nsenter", [.. Entry, .. command]);

    /// <summary>How a path in them is reached from outside.</summary>
    public string Reach(string path) => $"/proc/{Id}/root{path}";

    public void Dispose()
    {
        _holder.StandardInput.Close();
        _holder.Dispose();
    }
}
