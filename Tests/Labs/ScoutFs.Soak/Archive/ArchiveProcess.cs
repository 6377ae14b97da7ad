using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Threading;

namespace ScoutFs.Soak.Archive;

/// <summary>The processes of a run: writers and readers with some threads each, and the agent.</summary>
internal static class ArchiveProcess
{
    /// <summary>First argument of such a process.</summary>
    public const string Verb = "archive-process";

    /// <summary>Arguments of a process; <see cref="Run"/> reads them.</summary>
    public static string[] Arguments(string kind, string place, string directory, ulong seed, Abilities abilities) =>
        [Verb, kind, place, directory, seed.ToString(CultureInfo.InvariantCulture), abilities.Without];

    /// <summary>Works until the board says otherwise.</summary>
    /// <param name="arguments">Kind, directory of the board, directory of the files (for the agent a list, as in
    /// PATH), seed, what to leave out.</param>
    /// <returns>The exit code.</returns>
    public static int Run(string[] arguments)
    {
        const int CountThreads = 2;
        using var board = new Board(arguments[1]);
        string directory = arguments[2];
        ulong seed = ulong.Parse(arguments[3], CultureInfo.InvariantCulture);
        var abilities = Abilities.But(arguments[4])!;
        if (arguments[0] == "agent")
        {
            string[] directories = directory.Split(Path.PathSeparator);
            new ArchiveAgent(board, directories, $"{arguments[1]}/archive", seed, abilities).Run();
            return 0;
        }

        var threads = new List<Thread>();
        for (int i = 0; i < CountThreads; i++)
        {
            ulong ownSeed = (seed * CountThreads) + (ulong)i;
            Worker worker = arguments[0] == "writer"
                ? new ArchiveWriter(board, directory, ownSeed, abilities)
                : new ArchiveReader(board, directory, ownSeed, abilities);
            var thread = new Thread(worker.Run);
            threads.Add(thread);
            thread.Start();
        }

        foreach (var thread in threads)
            thread.Join();
        return 0;
    }
}
