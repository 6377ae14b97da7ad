using System;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Prometheus;

namespace ScoutFs.Hosting;

/// <summary>One value of an observable instrument.</summary>
/// <param name="Instrument">The instrument.</param>
/// <param name="Value">Its value.</param>
/// <param name="Tags">Its labels.</param>
public sealed record MetricSample(Instrument Instrument, long Value, KeyValuePair<string, object?>[] Tags);

/// <summary>Writes the observable instruments of a meter in Prometheus' text format, with prometheus-net.</summary>
/// <remarks>A metric name joins the meter and instrument names. Counters end in <c>_total</c>. The library's own meter
/// adapter is not used, because it exports counters as gauges and keeps series that no longer exist.</remarks>
public static class MetricsText
{
    /// <summary>The media type of the text.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>Reads the instruments now.</summary>
    public static IReadOnlyList<MetricSample> Read(Meter meter)
    {
        var samples = new List<MetricSample>();
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter == meter && instrument.IsObservable)
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) => samples.Add(new MetricSample(instrument, value, tags.ToArray())));
        listener.Start();
        listener.RecordObservableInstruments();
        return samples;
    }

    /// <summary>Formats samples.</summary>
    /// <param name="samples">From <see cref="Read"/>.</param>
    /// <param name="addOthers">Adds metrics that are not instruments; may be null.</param>
    /// <param name="cancellationToken">Cancels the formatting.</param>
    public static async Task<string> WriteAsync(
        IEnumerable<MetricSample> samples, Action<IMetricFactory>? addOthers, CancellationToken cancellationToken)
    {
        var registry = Metrics.NewCustomRegistry();
        var factory = Metrics.WithCustomRegistry(registry);
        foreach (var (instrument, value, tags) in samples)
        {
            string name = $"{instrument.Meter.Name}_{instrument.Name}";
            string help = instrument.Description ?? "";
            string[] labels = Array.ConvertAll(tags, static tag => tag.Key);
            string[] values = Array.ConvertAll(
                tags, static tag => Convert.ToString(tag.Value, CultureInfo.InvariantCulture) ?? "");
            if (instrument is ObservableCounter<long>)
                factory.CreateCounter(name + "_total", help, labels).WithLabels(values).IncTo(value);
            else
                factory.CreateGauge(name, help, labels).WithLabels(values).Set(value);
        }

        addOthers?.Invoke(factory);
        using var text = new MemoryStream();
        await registry.CollectAndExportAsTextAsync(text, cancellationToken);
        return Encoding.UTF8.GetString(text.GetBuffer(), 0, (int)text.Length);
    }
}
