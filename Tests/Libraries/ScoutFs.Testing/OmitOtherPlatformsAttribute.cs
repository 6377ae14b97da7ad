using System;
using System.Linq;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace ScoutFs.Testing;

/// <summary>Leaves out the tests that <c>[Platform]</c> excludes on this OS. NUnit would report them as skipped, which
/// fails CI. Tests/Directory.Build.targets applies it to the suites.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class OmitOtherPlatformsAttribute : NUnitAttribute, IApplyToTest
{
    public void ApplyToTest(Test test)
    {
        foreach (Test child in test.Tests.Cast<Test>().ToList())
        {
            bool hadTests = child.HasChildren;
            ApplyToTest(child);

            // [Ignore] and [Explicit] set other states, so those tests stay.
            if (child.RunState == RunState.Skipped || (hadTests && !child.HasChildren))
                _ = test.Tests.Remove(child);
        }
    }
}
