using System.Linq;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>The usings of every source are sorted as <c>dotnet format</c> sorts them.</summary>
public sealed class UsingOrderTests
{
    [Test]
    public void Check_Repository_Holds() => Report.None(SourceTree.CSharp.SelectMany(UsingOrder.Check));

    [TestCase("using System.IO; using A; using A.B; using Ab; using static A.C; using B = A.D;", 0)]
    [TestCase("using B; using A;", 1)]
    [TestCase("using A; using System;", 1)]
    [TestCase("using static A.C; using B;", 1)]
    [TestCase("using A = A.D; using static B.C;", 1)]
    public void Check_Sample_FindsWhatIsOutOfOrder(string text, int count)
        => Assert.That(Report.Of(UsingOrder.Check, text), Has.Count.EqualTo(count));
}
