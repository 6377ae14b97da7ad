namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>Modes are written as in chmod(1): the number 4755 means rwsr-xr-x. C# has no octal numbers.</summary>
public static class Octal
{
    /// <summary>The bits that the digits stand for.</summary>
    public static uint Bits(int digits)
    {
        uint bits = 0;
        for (int shift = 0; digits != 0; shift += 3, digits /= 10)
            bits |= (uint)(digits % 10) << shift;
        return bits;
    }

    /// <summary>The digits that show the lowest twelve bits.</summary>
    public static int Digits(uint bits) => (int)(((bits >> 9) & 7) * 1000 + ((bits >> 6) & 7) * 100 +
        ((bits >> 3) & 7) * 10 + (bits & 7));
}
