using System.Collections.Generic;
using System.Text.Json.Serialization;
using ScoutFs.Tape.Libraries;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>Serializes the records of a tape store.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(DriveLoan))]
[JsonSerializable(typeof(DriveLoan.Grant))]
[JsonSerializable(typeof(DriveLoan.Report))]
[JsonSerializable(typeof(DriveLoan.Result), TypeInfoPropertyName = "LoanResult")]
[JsonSerializable(typeof(DriveOffer))]
[JsonSerializable(typeof(FinishedJob))]
[JsonSerializable(typeof(IReadOnlyList<DriveHealth>))]
[JsonSerializable(typeof(PlaceManifest))]
[JsonSerializable(typeof(TapeCheckpoint))]
[JsonSerializable(typeof(TapeJob))]
[JsonSerializable(typeof(TapeJobReply))]
[JsonSerializable(typeof(TapePlace))]
[JsonSerializable(typeof(TapeStatus))]
internal sealed partial class TapeJson : JsonSerializerContext;
