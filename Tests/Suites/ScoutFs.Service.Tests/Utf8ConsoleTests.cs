using System.Text;
using NUnit.Framework;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Service.Tests;

/// <summary>A console decodes what is written by its output code page, which all its processes share.</summary>
internal sealed class Utf8ConsoleTests
{
    private const string Line = "└─ größe 日本";

    private uint _codePage;

    [Test]
    public void Output_OnAnOemConsole_IsReadableAndTheCodePageRestored([Values(437U, 850U, 932U)] uint oem)
    {
        _codePage = oem;
        Assert.That(Shown(), Is.Not.EqualTo(Line));
        using (new Utf8Console(_codePage, Set))
            Assert.That(Shown(), Is.EqualTo(Line));
        Assert.That(_codePage, Is.EqualTo(oem));
    }

    [Test]
    public void Pipeline_FirstProgramExitsFirst_LeavesTheOriginalCodePage()
    {
        _codePage = 850;
        var first = new Utf8Console(_codePage, Set);
        using (new Utf8Console(_codePage, Set))
            first.Dispose();
        Assert.That(_codePage, Is.EqualTo(850));
    }

    private bool Set(uint codePage)
    {
        _codePage = codePage;
        return true;
    }

    private string Shown() => (CodePagesEncodingProvider.Instance.GetEncoding((int)_codePage) ?? Encoding.UTF8)
        .GetString(Encoding.UTF8.GetBytes(Line));
}
