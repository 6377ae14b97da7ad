using System;
using System.Collections;
using System.Linq;
using NUnit.Framework;
using NUnit.Framework.Interfaces;

namespace ScoutFs.Testing.Sizes;

/// <summary>Like <c>[Range]</c>, but only the first numbers are used unless the tests run at full size.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class SampledRangeAttribute(int first, int last) : NUnitAttribute, IParameterDataSource
{
    /// <summary>How many of the numbers are used by default.</summary>
    public int Usual { get; set; } = 1;

    public IEnumerable GetData(IParameterInfo parameter)
        => Enumerable.Range(first, TestSize.Of(Usual, last - first + 1))
            .Select(number => Convert.ChangeType(number, parameter.ParameterType, null));
}
