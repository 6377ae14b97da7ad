using NUnit.Framework;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tests;

internal sealed class SearchPathTests
{
    [TestCase(@"C:\a;""C:\Program Files\b"";;", true, ExpectedResult = @"C:\a + C:\Program Files\b")]
    [TestCase(@"""C:\a;b"";C:\c", true, ExpectedResult = @"C:\a;b + C:\c")]
    [TestCase(@"C:\a|b;C:\c""", true, ExpectedResult = @"C:\c")]
    [TestCase(@"/a""b::/c;d", false, ExpectedResult = @"/a""b + /c;d")]
    public string Split_EntriesWithQuotes_GivesValidPaths(string value, bool isWindows) =>
        string.Join(" + ", SearchPath.Split(value, isWindows));
}
