using System;

namespace ScoutFs.Soak.Mounted;

/// <summary>Command lines on which each option has a value.</summary>
internal static class OptionPairs
{
    /// <summary>Applies one pair after the other; null when one is wrong.</summary>
    public static T? Parse<T>(string[] arguments, Func<T, string, string, T?> with)
        where T : class, new()
    {
        var parsed = arguments.Length % 2 == 0 ? new T() : null;
        for (int i = 0; parsed is not null && i < arguments.Length; i += 2)
            parsed = with(parsed, arguments[i], arguments[i + 1]);
        return parsed;
    }
}
