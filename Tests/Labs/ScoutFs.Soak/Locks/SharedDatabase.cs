using System;
using System.Collections.Concurrent;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Locks;

/// <summary>Writes one SQLite database with a rollback journal from all mounts, while nodes are killed.</summary>
/// <remarks>Each transaction adds a row whose ID it computes from a counter, so a lost update or two concurrent writers
/// show as a wrong count or as an acknowledged row of another writer.</remarks>
/// <param name="nodes">The mounts.</param>
internal sealed class SharedDatabase(SoakVolume[] nodes)
{
    // SQLite polls for locks, so a writer that never ends could starve the others.
    private const int Batch = 6, Endless = 100_000;

    // "Extra" syncs the directory after the journal was deleted, which is the commit.
    private const string Writer = """
        {
          echo "PRAGMA synchronous = extra;"
          yes "BEGIN IMMEDIATE; UPDATE counter SET n = n + 1; \
            INSERT INTO entry SELECT n, $1, randomblob(3000) FROM counter; \
            COMMIT; SELECT last_insert_rowid();" 2>/dev/null | head -n "$2"
        } | stdbuf -oL sqlite3 -bail -cmd ".timeout 120000" "$0"
        """;

    private readonly Programs _programs = new();
    private readonly ConcurrentQueue<(long Id, int Node)> _acknowledged = new();
    private readonly Programs[] _writers = Array.ConvertAll(nodes, static _ => new Programs());
    private readonly Task[] _runs = Array.ConvertAll(nodes, static _ => Task.CompletedTask);

    /// <summary>Kills a follower and then the leader, each in the midst of the work, and checks the database.</summary>
    public void Run()
    {
        _ = Ask(0, "CREATE TABLE entry (id INTEGER PRIMARY KEY, node, body); CREATE TABLE counter AS SELECT 0 AS n");
        try
        {
            int[] all = [.. Enumerable.Range(0, nodes.Length)];
            foreach (bool isLeader in new[] { false, true })
            {
                int victim = all.First(node => IsLeading(node) == isLeader);
                int[] others = [.. all.Where(node => node != victim)];
                StartWriter(victim, Endless);
                AwaitCommits(1);
                Array.ForEach(others, node => StartWriter(node, Batch));
                AwaitCommits(Batch);

                // Makes it likely that the kill leaves a hot journal.
                _ = SpinWait.SpinUntil(() => File.Exists(DatabaseOn(victim) + "-journal"), TimeSpan.FromSeconds(1));
                nodes[victim].KillNode();
                StopWriter(victim);
                nodes[victim].Abandon();
                AwaitWriters(others);
                nodes[victim].Mount();
            }

            Array.ForEach(all, node => StartWriter(node, Batch));
            AwaitWriters(all);
        }
        finally
        {
            for (int node = 0; node < nodes.Length; node++)
                StopWriter(node);
        }

        Verify();
    }

    private void Verify()
    {
        for (int node = 0; node < nodes.Length; node++)
        {
            string verdict = Ask(node, "PRAGMA integrity_check; SELECT n - (SELECT count(*) FROM entry) FROM counter");
            if (verdict != "ok\n0")
                throw new SoakFailure($"The database is corrupt on node {node}: {verdict}");
        }

        var stored = Ask(0, "SELECT id, node FROM entry").Split('\n').ToHashSet(StringComparer.Ordinal);
        var lost = _acknowledged.Where(row => !stored.Remove($"{row.Id}|{row.Node}")).ToArray();
        if (lost.Length > 0)
            throw new SoakFailure($"{lost.Length} acknowledged commits are lost, first {lost[0]}.");
        Console.WriteLine($"SQLite: integrity_check ok; all {_acknowledged.Count} acknowledged commits are there.");
    }

    private void StartWriter(int node, int commits)
    {
        _writers[node].Revive();
        _runs[node] = Task.Factory.StartNew(
            () => _writers[node].Follow(Acknowledge, "bash", "-c", Writer, DatabaseOn(node), $"{node}", $"{commits}"),
            default,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        void Acknowledge(string line)
        {
            if (long.TryParse(line, CultureInfo.InvariantCulture, out long id))
                _acknowledged.Enqueue((id, node));
        }
    }

    private void StopWriter(int node)
    {
        _writers[node].KillAll();
        LockSoak.WaitUntil(() => _runs[node].IsCompleted, () => $"SQLite on node {node} cannot be killed.");
    }

    private void AwaitCommits(int count)
    {
        int wanted = _acknowledged.Count + count;
        LockSoak.WaitUntil(() => _acknowledged.Count >= wanted, DescribeStall);
    }

    // A writer on a living node must see no error.
    private void AwaitWriters(int[] writers)
    {
        LockSoak.WaitUntil(() => writers.All(node => _runs[node].IsCompleted), DescribeStall);
        if (writers.Select(node => _runs[node].Exception).FirstOrDefault(static one => one is not null) is { } failure)
            throw new SoakFailure($"SQLite has failed: {failure.Message}");
    }

    private string DescribeStall() =>
        $"SQLite has stalled. {string.Join(' ', _runs.Select(static run => run.Exception?.Message))}\n"
        + string.Concat(nodes.Select(StatusOf));

    private bool IsLeading(int node) => StatusOf(nodes[node]).Contains("leader, term", StringComparison.Ordinal);

    // The node may be down.
    private string StatusOf(SoakVolume node) => _programs.Run(
        "sh", "-c", "\"$0\" status \"$1\" || true", Programs.Find("ScoutFs.Cli", "scoutfs"), node.MountPoint);

    private string DatabaseOn(int node) => Path.Combine(nodes[node].MountPoint, "shared.db");

    private string Ask(int node, string sql) =>
        _programs.Run("sqlite3", "-bail", "-cmd", ".timeout 60000", DatabaseOn(node), sql).Trim();
}
