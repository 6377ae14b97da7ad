using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;

namespace ScoutFs.Soak.Mounted;

/// <summary>Builds a program of many sources with make.</summary>
internal sealed class CompileLoad(LoadPlace place) : CopyLoad(place)
{
    private const int CountFunctions = 25;

    // As careful makefiles do: an object has its name only when it is complete. Nothing is synced for it.
    private const string Rules = """
        .RECIPEPREFIX := >
        OBJECTS := $(patsubst %.c,%.o,$(wildcard *.c))
        program: $(OBJECTS)
        > $(CC) -o $@.new $^ && mv $@.new $@
        %.o: %.c parts.h
        > $(CC) -O1 -c -o $@.new $< && mv $@.new $@

        """;

    private string? _copied;
    private string _answer = "";

    private string Sources => Path.Combine(Place.Outside, "sources");

    private int CountSources => 40 * Place.Scale;

    /// <inheritdoc/>
    public override void Prepare()
    {
        _ = Directory.CreateDirectory(Sources);
        File.WriteAllText(Path.Combine(Sources, "Makefile"), Rules);
        var header = new StringBuilder();
        var main = new StringBuilder("#include <stdio.h>\n#include \"parts.h\"\nint main(void) {\n  unsigned x = 1;\n");
        for (int i = 0; i < CountSources; i++)
        {
            _ = header.Append(CultureInfo.InvariantCulture, $"unsigned part{i}(unsigned x);\n");
            _ = main.Append(CultureInfo.InvariantCulture, $"  x = part{i}(x);\n");
            File.WriteAllText(Path.Combine(Sources, $"part{i}.c"), PartOf(i));
        }

        _ = main.Append("  printf(\"%u\\n\", x);\n  return 0;\n}\n");
        File.WriteAllText(Path.Combine(Sources, "parts.h"), header.ToString());
        File.WriteAllText(Path.Combine(Sources, "main.c"), main.ToString());
        string sample = Path.Combine(Place.Outside, "sample");
        _ = Place.Programs.Run("cp", "-r", Sources, sample);
        _ = Place.Programs.Run("make", "--silent", "-j2", "-C", sample);
        _answer = Place.Programs.Run(Path.Combine(sample, "program"));
    }

    /// <inheritdoc/>
    protected override void Make(string copy)
    {
        _ = Place.Programs.Run("cp", "-r", Sources, copy);
        Sync(copy);
        _copied = copy;
        _ = Place.Programs.Run("make", "--silent", "-j2", "-C", copy);
    }

    /// <inheritdoc/>
    protected override string Finish(string copy)
    {
        if (_copied != copy)
        {
            _ = Place.Programs.Run("rm", "-rf", copy);
            Make(copy);
            return "one was begun again";
        }

        int countObjects = Directory.GetFiles(copy, "*.o").Length;
        _ = Place.Programs.Run("make", "--silent", "-j2", "-C", copy);
        return string.Create(CultureInfo.InvariantCulture, $"one went on from {countObjects} objects");
    }

    /// <inheritdoc/>
    protected override void Verify(string copy)
    {
        foreach (string source in Directory.GetFiles(Sources).Select(path => Path.GetFileName(path)!))
            RunSilently("cmp", Path.Combine(Sources, source), Path.Combine(copy, source));
        _ = Place.Programs.Run("make", "--question", "-C", copy);
        string answer = Place.Programs.Run(Path.Combine(copy, "program"));
        if (answer != _answer)
            throw new SoakFailure($"{copy}/program says {answer}, not {_answer}.");
    }

    private string PartOf(int nr)
    {
        var text = new StringBuilder("#include \"parts.h\"\n");
        for (int i = 0; i < CountFunctions; i++)
        {
            _ = text.Append(
                CultureInfo.InvariantCulture,
                $"static unsigned step{i}(unsigned x) {{ unsigned y = {Place.Prng.NextInt32(1 << 30)}u; "
                + $"for (unsigned i = 0; i < x % 50; i++) y = y * {1 + (2 * Place.Prng.NextInt32(1000))}u ^ x; "
                + $"return y; }}\n");
        }

        _ = text.Append(CultureInfo.InvariantCulture, $"unsigned part{nr}(unsigned x) {{\n");
        for (int i = 0; i < CountFunctions; i++)
            _ = text.Append(CultureInfo.InvariantCulture, $"  x += step{i}(x);\n");
        return text.Append("  return x;\n}\n").ToString();
    }
}
