using System;
using System.Collections.Generic;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>A released file with random data.</summary>
/// <param name="Name">Its name in the check's directory.</param>
/// <param name="Path">Its path through the second root.</param>
/// <param name="Bytes">Its data.</param>
/// <param name="Agent">Stages it.</param>
internal sealed record OfflineFile(string Name, string Path, byte[] Bytes, AgentFile Agent)
{
    /// <summary>Starts to open, read and compare the file, and returns when that waits for the recall.</summary>
    public BackgroundCall StartRead() => Agent.StartWaiting(0, () => Expect.Contents(Path, Bytes, "recalled data"));
}

/// <summary>The released files of a check. Disposing it stages them.</summary>
internal sealed class OfflineFiles : IDisposable
{
    private readonly CheckContext _test;

    /// <summary>Creates and releases the files, or skips the check.</summary>
    public OfflineFiles(CheckContext test, int count, int fileBytes)
    {
        _test = test;
        try
        {
            for (int number = 0; number < count; number++)
            {
                var (name, bytes) = ($"f{number}", test.Bytes(fileBytes));
                OsFiles.Put(test.PathOf(name), bytes);
                var agent = number == 0 ? new AgentFile(test, name) : new AgentFile(All[0].Agent, name);
                All.Add(new OfflineFile(name, test.SecondPathOf(name), bytes, agent));
            }

            All.ForEach(file => file.Agent.Release(file.Bytes));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public List<OfflineFile> All { get; } = [];

    /// <summary>Stages all files, waits for the calls, and rethrows the first failure.</summary>
    public void StageAndJoin(List<BackgroundCall> calls)
    {
        All.ForEach(file => file.Agent.StageTo(file.Bytes.Length));
        calls.ForEach(call => call.Join(_test.Token));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // The first agent owns the connection.
        for (int number = All.Count - 1; number >= 0; number--)
            All[number].Agent.Dispose();
    }
}
