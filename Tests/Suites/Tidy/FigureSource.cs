namespace ScoutFs.Tidy;

/// <summary>The table cell that one figure in the README's Performance table repeats.</summary>
/// <param name="Workload">The README's row, by the start of its first cell.</param>
/// <param name="Page">The page with the measurement, relative to the root.</param>
/// <param name="Row">The start of the row there, with " | " between cells. An empty first cell stands for the one
/// above it.</param>
/// <param name="Column">The heading of the column there. The first number of the cell is the figure.</param>
internal sealed record FigureSource(string Workload, string Page, string Row, string Column);
