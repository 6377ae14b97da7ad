using System;
using System.Buffers.Binary;
using System.Collections.Generic;

namespace ScoutFs.Tape.Devices;

/// <summary>Parses responses to READ ELEMENT STATUS, whose lengths and counts libraries often get wrong.</summary>
internal static class ElementStatus
{
    private const int HeaderBytes = 8;
    private const int FixedBytes = 12;
    private const int BarcodeBytes = 32;
    private const int TagBytes = 36;

    /// <summary>The element type code of SMC.</summary>
    public static byte TypeOf(ElementKind kind) => (byte)(kind + 2);

    /// <summary>The elements of one kind whose state and barcode have arrived completely.</summary>
    /// <returns>Each element, and whether it is usable: a slot may be disabled, or lack its magazine.</returns>
    public static List<(ChangerElement Element, bool IsUsable)> Parse(ReadOnlySpan<byte> data, ElementKind kind)
    {
        List<(ChangerElement, bool)> elements = [];

        // The total in the first header is ignored, because some libraries leave the page headers out of it.
        var rest = data[Math.Min(data.Length, HeaderBytes)..];
        while (rest.Length >= HeaderBytes)
        {
            bool hasBarcode = (rest[1] & 0x80) != 0;
            int identifierAt = FixedBytes + (hasBarcode ? TagBytes : 0) + ((rest[1] & 0x40) != 0 ? TagBytes : 0);
            int minBytes = FixedBytes + (hasBarcode ? BarcodeBytes : 0);
            int stride = BinaryPrimitives.ReadUInt16BigEndian(rest[2..]);
            if (stride < minBytes)
                break;
            int pageBytes = BinaryPrimitives.ReadInt32BigEndian(rest[4..]) & 0xffffff;
            var page = rest.Slice(HeaderBytes, Math.Min(pageBytes, rest.Length - HeaderBytes));
            for (int at = 0; (rest[0] & 0xf) == TypeOf(kind) && at + minBytes <= page.Length; at += stride)
            {
                var descriptor = page.Slice(at, Math.Min(stride, page.Length - at));
                elements.Add(ParseDescriptor(descriptor, kind, hasBarcode, identifierAt));
            }

            rest = rest[(HeaderBytes + page.Length)..];
        }

        return elements;
    }

    private static (ChangerElement, bool) ParseDescriptor(
        ReadOnlySpan<byte> descriptor, ElementKind kind, bool hasBarcode, int identifierAt)
    {
        bool isFull = (descriptor[2] & 1) != 0;
        bool lacksMagazine = (descriptor[2] & 4) != 0 && descriptor[4..6] is [0x3b, 0x11 or 0x12];
        bool isDisabled = (descriptor[9] & 8) != 0;
        var element = new ChangerElement(
            kind,
            BinaryPrimitives.ReadUInt16BigEndian(descriptor),
            isFull,
            isFull && hasBarcode ? CommandChannel.ReadText(descriptor.Slice(FixedBytes, BarcodeBytes)) : "",
            isFull && (descriptor[9] & 0x80) != 0 ? BinaryPrimitives.ReadUInt16BigEndian(descriptor[10..]) : null,
            kind == ElementKind.Drive ? FindSerial(descriptor, hasBarcode, identifierAt) : "")
        {
            IsBlocked = kind != ElementKind.Drive && (descriptor[2] & 8) == 0,
        };
        return (element, kind == ElementKind.Drive || !(lacksMagazine || isDisabled));
    }

    // Some libraries announce an alternate volume tag, and leave it out.
    private static string FindSerial(ReadOnlySpan<byte> descriptor, bool hasBarcode, int identifierAt) =>
        ParseSerial(descriptor[Math.Min(identifierAt, descriptor.Length)..]) is { Length: > 0 } serial
            ? serial
            : ParseSerial(descriptor[Math.Min(FixedBytes + (hasBarcode ? TagBytes : 0), descriptor.Length)..]);

    private static string ParseSerial(ReadOnlySpan<byte> identifier)
    {
        const int Ascii = 2, VendorBased = 1, VendorBytes = 8, ProductBytes = 16;
        if (identifier.Length < 4 || (identifier[0] & 0xf) != Ascii || identifier.Length < 4 + identifier[3])
            return "";
        var text = identifier.Slice(4, identifier[3]);
        if ((identifier[1] & 0xf) == VendorBased && text.Length >= VendorBytes)
            text = text[(text.Length >= VendorBytes + ProductBytes ? VendorBytes + ProductBytes : VendorBytes)..];
        return CommandChannel.ReadText(text);
    }
}
