using System;
using System.Collections.Generic;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace ScoutFs.Testing.Sizes;

/// <summary>A <c>[TestCase]</c> that exists only at full size. Its method must have an ordinary case too.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class FullSizeCaseAttribute(params object[] arguments) : NUnitAttribute, ITestBuilder
{
    public IEnumerable<TestMethod> BuildFrom(IMethodInfo method, Test? suite)
        => TestSize.IsFull ? new TestCaseAttribute(arguments).BuildFrom(method, suite) : [];
}
