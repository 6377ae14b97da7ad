namespace ScoutFs.WinFsp.Sample;

/// <summary>The FileDesc of one open.</summary>
/// <param name="Number">Opens are counted from 1.</param>
internal sealed record Handle(int Number, SampleFile File);
