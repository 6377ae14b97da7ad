using System;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;

namespace ScoutFs.Hosting;

/// <summary>Writes the observable instruments of a meter in Prometheus' text format, version 0.0.4.</summary>
/// <remarks>A metric name joins the meter and instrument names. Counters end in <c>_total</c>.</remarks>
public static class MetricsText
{
    /// <summary>Reads the instruments now.</summary>
    public static string Write(Meter meter)
    {
        var lines = new Dictionary<Instrument, StringBuilder>();
        var order = new List<Instrument>();
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter != meter || !instrument.IsObservable)
                    return;
                order.Add(instrument);
                lines.Add(instrument, new StringBuilder());
                listener.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) => Append(lines[instrument], instrument, value, tags));
        listener.Start();
        listener.RecordObservableInstruments();

        var text = new StringBuilder();
        foreach (var instrument in order)
        {
            if (lines[instrument].Length == 0)
                continue;
            string name = NameOf(instrument);
            _ = text.Append("# HELP ").Append(name).Append(' ').Append(instrument.Description).Append('\n')
                .Append("# TYPE ").Append(name).Append(IsCounter(instrument) ? " counter\n" : " gauge\n")
                .Append(lines[instrument]);
        }

        return text.ToString();
    }

    private static bool IsCounter(Instrument instrument) => instrument is ObservableCounter<long>;

    private static string NameOf(Instrument instrument) =>
        $"{instrument.Meter.Name}_{instrument.Name}{(IsCounter(instrument) ? "_total" : "")}";

    private static void Append(
        StringBuilder lines, Instrument instrument, long value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        _ = lines.Append(NameOf(instrument));
        for (int i = 0; i < tags.Length; i++)
        {
            // Label values are our own constants and need no escaping.
            _ = lines.Append(i == 0 ? '{' : ',').Append(tags[i].Key).Append("=\"").Append(tags[i].Value).Append('"');
        }

        _ = lines.Append(tags.Length > 0 ? "} " : " ").Append(CultureInfo.InvariantCulture, $"{value}\n");
    }
}
