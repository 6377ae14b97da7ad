using System;
using System.Collections.Generic;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// A fixture that needs a mounted filesystem. Where there is none its tests are not in the list of tests at all: a test
/// that says each time that it was not run teaches people to ignore what tests say.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class OnMountAttribute : NUnitAttribute, IFixtureBuilder2
{
    /// <summary>Whether the tests become other users or make devices.</summary>
    public bool NeedsRoot { get; init; }

    /// <summary>Whether the tests are archive agents.</summary>
    public bool NeedsArchive { get; init; }

    /// <summary>Whether the tests kill or unmount a volume, and so mount their own.</summary>
    public bool NeedsOwnVolume { get; init; }

    private bool CanRun => TestMount.IsThere && (!NeedsRoot || TestMount.IsRoot) &&
        (!NeedsArchive || TestMount.Traits.HasArchive) &&
        (!NeedsOwnVolume || (TestMount.IsOwnVolume && !TestMount.IsCluster));

    public IEnumerable<TestSuite> BuildFrom(ITypeInfo typeInfo)
        => CanRun ? new TestFixtureAttribute().BuildFrom(typeInfo) : [];

    public IEnumerable<TestSuite> BuildFrom(ITypeInfo typeInfo, IPreFilter filter)
        => CanRun ? new TestFixtureAttribute().BuildFrom(typeInfo, filter) : [];
}
