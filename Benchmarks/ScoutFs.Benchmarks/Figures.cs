using System;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Benchmarks;

/// <summary>Output helpers for the benchmarks that do not use BenchmarkDotNet.</summary>
internal static class Figures
{
    /// <summary>The median; for an even count, the greater of the two middle values.</summary>
    public static double Median(double[] values) => values.Order().ElementAt(values.Length / 2);

    /// <summary>Prints a line in the invariant culture.</summary>
    public static void Print(FormattableString line) =>
        Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));
}
