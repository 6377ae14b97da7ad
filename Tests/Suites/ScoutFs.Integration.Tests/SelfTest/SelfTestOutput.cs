using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using NUnit.Framework;

namespace ScoutFs.Integration.Tests.SelfTest;

/// <summary>What <c>selftest --json</c> printed.</summary>
internal sealed class SelfTestOutput
{
    public SelfTestOutput(CliRun run)
    {
        Root = JsonSerializer.Deserialize<JsonElement>(run.Output);
        Checks = Root.GetProperty("checks").EnumerateArray().ToDictionary(
            check => check.GetProperty("name").GetString()!,
            check => (check.GetProperty("result").GetString()!, check.GetProperty("detail").GetString()!));
        foreach (string result in new[] { "passed", "failed", "skipped" })
            Assert.That(Root.GetProperty(result).GetInt32(), Is.EqualTo(NamesOf(result).Count), result);
    }

    public JsonElement Root { get; }

    public Dictionary<string, (string Result, string Detail)> Checks { get; }

    public List<string> NamesOf(string result) =>
        [.. Checks.Where(check => check.Value.Result == result).Select(check => check.Key)];
}
