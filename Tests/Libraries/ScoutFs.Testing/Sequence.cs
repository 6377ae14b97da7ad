using System.Collections.Generic;
using System.Linq;
using NUnit.Framework.Constraints;

namespace ScoutFs.Testing;

/// <summary>Constraints for long sequences, such as the contents of a file.</summary>
public static class Sequence
{
    /// <summary>Like <c>Is.EqualTo</c>, which boxes each element and takes half a second for a megabyte.</summary>
    public static Constraint EqualTo<T>(IEnumerable<T> expected) => new EqualSequenceConstraint<T>(expected);

    private sealed class EqualSequenceConstraint<T>(IEnumerable<T> expected) : Constraint
    {
        public override string Description => new EqualConstraint(expected).Description;

        // NUnit describes the difference.
        public override ConstraintResult ApplyTo<TActual>(TActual actual) =>
            actual is IEnumerable<T> elements && elements.SequenceEqual(expected)
                ? new ConstraintResult(this, actual, isSuccess: true)
                : new EqualConstraint(expected).ApplyTo(actual);
    }
}
