using System;
using System.Collections.Generic;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

internal sealed class SearchPathTests
{
    [TestCase(@"C:\a;""C:\Program Files\b"";;", true, ExpectedResult = @"C:\a + C:\Program Files\b")]
    [TestCase(@"""C:\a;b"";C:\c", true, ExpectedResult = @"C:\a;b + C:\c")]
    [TestCase(@"C:\a|b;C:\c""", true, ExpectedResult = @"C:\c")]
    [TestCase(@"/a""b::/c;d", false, ExpectedResult = @"/a""b + /c;d")]
    public string Split_EntriesWithQuotes_GivesValidPaths(string value, bool isWindows)
    {
        // The tests import the module as users do, and are not compiled against it.
        using var shell = new Shell();
        var module = (Type)shell.Run("(Get-Command Get-ScoutFsVolume).ImplementingType")[0].BaseObject;
        var split = module.Assembly.GetType("ScoutFs.PowerShell.Shared.SearchPath")!.GetMethod("Split")!;
        return string.Join(" + ", (IEnumerable<string>)split.Invoke(null, [value, isWindows])!);
    }
}
