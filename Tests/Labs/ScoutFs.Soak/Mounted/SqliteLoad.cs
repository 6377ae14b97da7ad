using System.Globalization;
using System.IO;
using System.Threading;

namespace ScoutFs.Soak.Mounted;

/// <summary>Transactions of a database; which of them were confirmed is known outside.</summary>
internal sealed class SqliteLoad(LoadPlace place) : Load(place)
{
    private const int CountAccounts = 200;
    private const int CountTransactions = 50_000;

    // A row's text follows from its number.
    private const string Body = "replace(printf('%.*c', 20 + id * 7919 % 3000, 'x'), 'x', char(97 + id % 26))";

    private static readonly string[] Journals = ["wal", "delete", "truncate", "persist"];

    private long _confirmed;
    private long _verified;
    private string _journal = "";

    private string Database => Path.Combine(Place.Mounted, "accounts.db");

    /// <inheritdoc/>
    public override bool HasWork => Volatile.Read(ref _confirmed) > _verified;

    /// <inheritdoc/>
    public override void Work()
    {
        _journal = Journals[Place.Prng.NextInt32(Journals.Length)];
        string script = Path.Combine(Place.Outside, "transactions.sql");
        using (var writer = new StreamWriter(script))
            WriteScript(writer);

        // Its confirmation is the number that it prints after the commit.
        Place.Programs.Follow(
            line =>
            {
                if (long.TryParse(line, CultureInfo.InvariantCulture, out long nr))
                    Volatile.Write(ref _confirmed, nr);
            },
            "bash", "-c", "exec stdbuf -oL sqlite3 -bail \"$1\" < \"$2\"", "bash", Database, script);
        throw new SoakFailure($"SQLite was through with {CountTransactions} transactions before the crash.");
    }

    /// <inheritdoc/>
    public override string Verify()
    {
        if (_confirmed == 0)
            return "no transaction was confirmed yet";
        string integrity = Ask("PRAGMA integrity_check");
        if (integrity != "ok")
            throw new SoakFailure($"The database is damaged ({_journal}): {integrity}");
        long last = long.Parse(Ask("SELECT max(id) FROM entry"), CultureInfo.InvariantCulture);
        if (last < _confirmed)
            throw new SoakFailure($"Transaction {_confirmed} was confirmed ({_journal}), the last there is {last}.");
        string wrong = Ask($"SELECT count(*) - {last} + sum(body <> {Body}) FROM entry");
        string sum = Ask("SELECT sum(amount) FROM account");
        if (wrong != "0" || sum != "0")
            throw new SoakFailure($"Of {last} entries {wrong} are wrong, and accounts sum up to {sum} ({_journal}).");
        string text = $"{last} transactions are there, {_confirmed} were confirmed ({_journal})";
        _confirmed = _verified = last;
        return text;
    }

    private string Ask(string question) => Place.Programs.Run("sqlite3", "-bail", Database, question).Trim();

    private void WriteScript(StreamWriter writer)
    {
        // "Extra" syncs the directory after a journal was deleted, which is the commit in that mode.
        writer.Write($"PRAGMA journal_mode = {_journal};\nPRAGMA synchronous = extra;\n");
        writer.Write("CREATE TABLE IF NOT EXISTS entry (id INTEGER PRIMARY KEY, body TEXT);\n");
        writer.Write("CREATE TABLE IF NOT EXISTS account (id INTEGER PRIMARY KEY, amount INTEGER);\n");
        writer.Write($"WITH RECURSIVE n(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < {CountAccounts}) ");
        writer.Write("INSERT OR IGNORE INTO account SELECT id, 0 FROM n;\n");
        for (long id = _confirmed + 1; id <= _confirmed + CountTransactions; id++)
        {
            int amount = Place.Prng.NextInt32(1000);
            writer.Write($"BEGIN; INSERT INTO entry SELECT id, {Body} FROM (SELECT {id} AS id);\n");
            writer.Write($"UPDATE account SET amount = amount - {amount} WHERE id = {AnyAccount()};\n");
            writer.Write($"UPDATE account SET amount = amount + {amount} WHERE id = {AnyAccount()};\n");
            writer.Write($"COMMIT; SELECT {id};\n");
        }
    }

    private int AnyAccount() => 1 + Place.Prng.NextInt32(CountAccounts);
}
