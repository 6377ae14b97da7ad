using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Setup;
using ScoutFs.Cli.Shared;
using ScoutFs.Testing;

namespace ScoutFs.Integration.Tests;

/// <summary>What the installer of Windows calls; what Windows does then is tested with the installer.</summary>
internal sealed class SetupCommandTests
{
    [TestCase("no action was specified", "setup")]
    [TestCase("--ports needs --firewall add", "setup", "--firewall", "remove", "--ports", "5000")]
    [TestCase("'open'", "setup", "--firewall", "open")]
    public async Task Setup_WithoutSense_IsRefused(string diagnostic, params string[] args) =>
        (await CliRun.RunAsync(args)).ExpectUsageError("setup", diagnostic);

    [TestCase("echo planted >m/c.json; chown 65534 m/c.json", "given")]
    [TestCase("echo planted >m/c.json; chown 65534 m", "given")]
    [TestCase("echo earlier >m/c.json", "earlier")]
    [Platform("Linux")]
    public void Configuration_WhereOneExists_ReplacesOnlyAPlantedOne(string before, string expected)
    {
        if (!RootFolder.IsAvailable)
            Assert.Ignore("Needs root on Linux.");
        using var folder = new RootFolder();
        _ = folder.Run("mkdir m; echo given >given; chmod 666 given; " + before);
        var console = new CliConsole(Stream.Null, TextWriter.Null, false, false, TimeProvider.System);
        SetupCommand.PrepareFolder(console, folder.PathOf("m/c.json"), folder.PathOf("given"));
        Assert.That(
            folder.Run("cat m/c.json; find m m/c.json -maxdepth 0 ! -user root -o -perm /022"),
            Is.EqualTo(expected + "\n"));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public async Task Setup_OnAnotherSystem_SaysSo() => (await CliRun.RunAsync("setup", "--firewall", "add"))
        .ExpectFailure("setup failed: Operation not supported (95)", "runs only there");

    [Test]
    public void FirewallRule_Added_LetsOneProgramInOnAllProfiles()
    {
        string command = string.Join(
            '|', new FirewallRule("UDP").Change("add", false, @"C:\Program Files\x.exe", "5000,5002-5004"));

        Assert.That(command, Does.StartWith("netsh.exe|advfirewall|firewall|add|rule|name=ScoutFS cluster (UDP)|"));
        Assert.That(command, Does.Contain("|dir=in|action=allow|enable=yes|profile=any|"));
        Assert.That(command, Does.Contain(@"|program=C:\Program Files\x.exe|"));
        Assert.That(command, Does.EndWith("|protocol=UDP|localport=5000,5002-5004"));
    }

    [Test]
    public void FirewallRule_Repaired_KeepsItsPorts()
    {
        List<Dictionary<string, string>> rules = [];
        Change(rules, "repair", "old.exe", null);
        Assert.That(rules.Single()["localport"], Is.EqualTo("any"));
        Change(rules, "add", "old.exe", "5000");
        Change(rules, "repair", "new.exe", null);
        Assert.That((rules.Single()["localport"], rules.Single()["program"]), Is.EqualTo(("5000", "new.exe")));
        Change(rules, "add", "new.exe", null);
        Assert.That(rules.Single()["localport"], Is.EqualTo("any"));
        Change(rules, "remove", "new.exe", null);
        Change(rules, "remove", "new.exe", null);
        Assert.That(rules, Is.Empty);
    }

    // netsh as documented: "add" makes another rule even if the name exists, "set" changes only the values after "new",
    // and "set" and "delete" fail if no rule matches.
    private static void Change(List<Dictionary<string, string>> rules, string change, string program, string? ports)
    {
        var command = new FirewallRule("TCP").Change(change, rules.Count > 0, program, ports);
        if (command.IsEmpty)
            return;
        if (command[3] == "add")
            rules.Add([]);
        Assert.That(rules, Is.Not.Empty, "No rules match the specified criteria.");
        if (command[3] == "delete")
            rules.Clear();
        var values = command[3] == "add" ? command.Skip(5) : command.SkipWhile(word => word != "new").Skip(1);
        foreach (string[] pair in values.Select(value => value.Split('=', 2)))
            rules[^1][pair[0]] = pair[1];
    }
}
