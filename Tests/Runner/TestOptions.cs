using System;
using System.Collections.Generic;

namespace ScoutFs.Runner;

/// <summary>The user's options for the test programs, with <c>--filter</c> apart from the others.</summary>
public sealed record TestOptions(string? Filter, IReadOnlyList<string> Others)
{
    private const string FilterOption = "--filter";

    /// <summary>True if the tests run with all seeds, and those of the category Large too.</summary>
    public static bool IsFullSize => Environment.GetEnvironmentVariable("SCOUTFS_TEST_SIZE") is "full" or "soak";

    public static TestOptions Parse(string[] arguments)
    {
        string? filter = null;
        List<string> others = [];
        for (int i = 0; i < arguments.Length; i++)
        {
            if (arguments[i] == FilterOption && i + 1 < arguments.Length)
                filter = arguments[++i];
            else if (arguments[i].StartsWith(FilterOption + "=", StringComparison.Ordinal))
                filter = arguments[i][(FilterOption.Length + 1)..];
            else
                others.Add(arguments[i]);
        }

        return new TestOptions(filter, others);
    }

    /// <summary>The arguments that select the tests matching both the user's filter and a condition.</summary>
    public string[] With(string condition)
        => [FilterOption, Filter is null ? condition : $"({Filter})&{condition}", .. Others];
}
