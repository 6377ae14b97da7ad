using NUnit.Framework;
using ScoutFs.Cli.Support;

namespace ScoutFs.Integration.Tests;

internal sealed class SupportBundleTests
{
    [TestCase("""{ "Password": "a \" hunter2", "kept": 1 }""")]
    [TestCase("""{ "endpoint": "https://user:a/hunter2@kept" }""")]
    [TestCase("AWS_SECRET_ACCESS_KEY=hunter2 kept")]
    [TestCase("password=a\"]hunter2 kept")]
    [TestCase("join --token hunter2 kept")]
    [TestCase("+ ipmitool -P hunter2 kept; curl -u root:hunter2; PASS=hunter2")]
    [TestCase("\"secretKey\":\r\n  \"hunter2\", kept")]
    [TestCase("""{ "webhook": "https://chat.example.org/hooks/hunter2", "kept": 1 }""")]
    [TestCase("Authorization: Bearer hunter2 kept")]
    public void Redact_ASecret_RemovesOnlyThat(string text) =>
        Assert.That(SupportBundle.Redact(text), Does.Not.Contain("hunter2").And.Contain("kept"));

    [TestCase("""["sv=1&sig=01234567890123456789%3D&sp=r"]""", ExpectedResult = """["sv=1&sig=(removed)&sp=r"]""")]
    [TestCase("""{"password":"x","a":1}""", ExpectedResult = """{"password":"(removed)","a":1}""")]
    [TestCase("""{"a":"--token x","b":"-p x"}""", ExpectedResult = """{"a":"--token (removed)","b":"-p (removed)"}""")]
    [TestCase("""["pass=x\",y", 1]""", ExpectedResult = """["pass=(removed)", 1]""")]
    [TestCase("""["pass=x\\",1]""", ExpectedResult = """["pass=(removed)",1]""")]
    public string Redact_Json_KeepsItValid(string text) => SupportBundle.Redact(text, isJson: true);

    [TestCase("""{"pass":5,"token":0,"other":1}""")]
    public void Redact_Counters_KeepsThem(string text) => Assert.That(SupportBundle.Redact(text), Is.EqualTo(text));
}
