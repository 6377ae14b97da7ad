using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary>Has the volume's daemon try the directories of stores. An archiver that it starts has its account, whose
/// rights and drive letters differ from those of the administrator.</summary>
internal static class DaemonAccess
{
    /// <summary>Prints the result for each directory. A fault is only a warning, because the archiver may be started
    /// under another account.</summary>
    public static async Task ReportAsync(
        string volume, IEnumerable<string> directories, CancellationToken cancellationToken)
    {
        using var node = await NodeAdminClient.FindAsync(volume, cancellationToken);
        foreach (string directory in directories)
        {
            if (node is null)
            {
                await WarnAsync(Unchecked(directory, $"Run \"scoutfs-archiver init\" when {volume} is mounted."));
                continue;
            }

            try
            {
                var reply = await node.CheckDirectoryAsync(directory, cancellationToken);
                if (reply.Fault.Length == 0)
                    Console.WriteLine(NameText.Escape($"The daemon can use {directory} as {reply.Account}."));
                else
                    await WarnAsync($"An archiver that the daemon starts cannot use {directory}. {reply.Fault}");
            }
            catch (NodeAdminException exception)
            {
                await WarnAsync(Unchecked(directory, exception.Message));
            }
        }
    }

    private static string Unchecked(string directory, string detail) =>
        $"It is not known whether the daemon's account can use {directory}. {detail}";

    private static Task WarnAsync(string text) => MarkedErrors.NoteAsync(NameText.Escape($"warning: {text}"));
}
