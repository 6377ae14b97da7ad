using System;
using System.Collections;
using NUnit.Framework;
using NUnit.Framework.Interfaces;

namespace ScoutFs.Testing.Sizes;

/// <summary>Like <c>[Values]</c>, but only the first values are used unless the tests run at full size.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class SampledValuesAttribute(params object[] values) : NUnitAttribute, IParameterDataSource
{
    /// <summary>How many of the values are used by default.</summary>
    public int Usual { get; set; } = 1;

    public IEnumerable GetData(IParameterInfo parameter) => values[..TestSize.Of(Usual, values.Length)];
}
