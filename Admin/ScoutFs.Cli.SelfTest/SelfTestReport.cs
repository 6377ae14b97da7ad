using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text.Json;
using ScoutFs.Cli.SelfTest.Harness;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.SelfTest;

/// <summary>Prints results: a table that grows as checks finish, or one JSON object at the end.</summary>
internal sealed class SelfTestReport(CliConsole console, SelfTestSettings settings, bool isJson)
{
    private readonly List<CheckResult> _results = [];
    private readonly long _start = console.Time.GetTimestamp();

    /// <summary>Whether a check has failed.</summary>
    public bool HasFailures => Count(CheckOutcome.Failed) > 0;

    private double Seconds => console.Time.GetElapsedTime(_start).TotalSeconds;

    /// <summary>Prints the names of checks.</summary>
    public static void PrintNames(CliConsole console, List<Check> checks, bool isJson)
    {
        if (!isJson)
        {
            checks.ForEach(check => console.Print(check.Name));
            return;
        }

        CliJson.WriteDocument(console, writer =>
        {
            writer.WriteStartArray();
            checks.ForEach(check => writer.WriteStringValue(check.Name));
            writer.WriteEndArray();
        });
    }

    /// <summary>Takes the result of a check.</summary>
    public void Add(CheckResult result)
    {
        _results.Add(result);
        if (isJson)
            return;
        string outcome = result.Outcome == CheckOutcome.Failed ? "FAILED" : NameOf(result.Outcome);
        double seconds = result.Elapsed.TotalSeconds;
        console.Print($"{outcome,-8} {result.Name,-32} {seconds,5:F2} s  {result.Detail}".TrimEnd());

        // The process may be unable to exit while a thread waits for a hung volume.
        console.Output.Flush();
    }

    /// <summary>Prints the rest.</summary>
    /// <returns>The exit code.</returns>
    public int Finish()
    {
        if (isJson)
            CliJson.WriteDocument(console, Write);
        else
            PrintSummary(Seconds);
        return HasFailures ? 1 : 0;
    }

    /// <summary>Adds the results to a JSON object.</summary>
    public void WriteProperties(Utf8JsonWriter writer)
    {
        writer.WriteString("directory", settings.Directory);
        writer.WriteString("second_directory", settings.SecondDirectory);
        writer.WriteString("os", RuntimeInformation.OSDescription);
        writer.WriteNumber("seed", settings.Seed);
        writer.WriteNumber("seconds", double.Round(Seconds, 3));
        foreach (var outcome in new[] { CheckOutcome.Passed, CheckOutcome.Failed, CheckOutcome.Skipped })
            writer.WriteNumber(NameOf(outcome), Count(outcome));
        writer.WriteStartArray("checks");
        foreach (var result in _results)
        {
            writer.WriteStartObject();
            writer.WriteString("name", result.Name);
            writer.WriteString("result", NameOf(result.Outcome));
            writer.WriteString("detail", result.Detail);
            writer.WriteNumber("seconds", double.Round(result.Elapsed.TotalSeconds, 3));
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteStartArray("speed");
        foreach (var (name, value, unit) in Measurements())
        {
            writer.WriteStartObject();
            writer.WriteString("name", name);
            writer.WriteNumber("value", double.Round(value, 3));
            writer.WriteString("unit", unit);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static string NameOf(CheckOutcome outcome) => outcome.ToString().ToLowerInvariant();

    private int Count(CheckOutcome outcome) => _results.Count(result => result.Outcome == outcome);

    private List<Measurement> Measurements() => [.. _results.SelectMany(result => result.Measurements)];

    private void PrintSummary(double seconds)
    {
        var measurements = Measurements();
        if (measurements.Count > 0)
            console.Print(string.Empty);
        foreach (var (name, value, unit) in measurements)
            console.Print(value < 100 ? $"{name,-20} {value,10:F2} {unit}" : $"{name,-20} {value,10:F0} {unit}");
        console.Print(string.Empty);
        console.Print($"{Count(CheckOutcome.Passed)} passed, {Count(CheckOutcome.Failed)} failed, "
            + $"{Count(CheckOutcome.Skipped)} skipped in {seconds:F1} s (--seed {settings.Seed})");
        var failed = _results.FindAll(result => result.Outcome == CheckOutcome.Failed);
        if (failed.Count > 0)
            console.Print($"Failed: {string.Join(',', failed.Select(result => result.Name))}");
    }

    private void Write(Utf8JsonWriter writer)
    {
        writer.WriteStartObject();
        WriteProperties(writer);
        writer.WriteEndObject();
    }
}
