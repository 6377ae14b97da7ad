using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cluster.Runtime.Fencing.Redfish;

/// <summary>Sends Redfish requests (DMTF DSP0266) to one controller, over verified TLS and to no other host.</summary>
/// <remarks>Not thread-safe. Failures are <see cref="RedfishException"/>s.</remarks>
internal sealed class RedfishConnection : IDisposable
{
    private const int MaxRedirects = 5;
    private const int MaxResponseBytes = 4 << 20;
    private const int MaxQuotedChars = 200;

    private readonly RedfishController _controller;
    private readonly HttpClient _client;
    private readonly X509Certificate2Collection _authorities = [];
    private readonly string _credentials;
    private volatile string? _certificateFault;

    /// <summary>Creates the object; the first request connects.</summary>
    public RedfishConnection(RedfishController controller)
    {
        _controller = controller;
        _credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{controller.User}:{controller.Password}"));

        // A fence must not wait for a download, and management networks rarely reach a CA.
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        if (controller.Authorities is { } pem)
        {
            _authorities.ImportFromPem(pem);
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(_authorities);
            policy.ExtraStore.AddRange(_authorities);
        }

        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            SslOptions = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = policy,
                RemoteCertificateValidationCallback = Accepts,

                // A resumed session may have been verified under the settings of another entry.
                AllowTlsResume = false,
            },
        };
        _client = new HttpClient(handler)
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = MaxResponseBytes,
        };
    }

    /// <summary>Reads a resource.</summary>
    /// <param name="link">Its URI, as the controller gives it.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public async Task<RedfishValue> GetAsync(string link, CancellationToken cancellationToken) =>
        await SendAsync(link, body: null, cancellationToken) is { IsObject: true } resource
            ? resource
            : throw new RedfishException(
                $"{_controller} returned no Redfish resource for {Quote(link)}. Check that it supports Redfish.");

    /// <summary>Requests an action, which may complete later.</summary>
    public Task PostAsync(string link, string json, CancellationToken cancellationToken) =>
        SendAsync(link, json, cancellationToken);

    /// <summary>Makes text from the controller safe for a log.</summary>
    public string Quote(string text)
    {
        text = text.Replace(_credentials, "***").Replace(_controller.Password, "***");
        return string.Concat(text.Take(MaxQuotedChars).Select(static c => char.IsControl(c) ? ' ' : c)).TrimEnd('.');
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _client.Dispose();
        foreach (var authority in _authorities)
            authority.Dispose();
    }

    private static RedfishValue Parse(byte[] bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(new MemoryStream(bytes));
            return new RedfishValue(document.RootElement.Clone());
        }
        catch (JsonException)
        {
            return default;
        }
    }

    private bool Accepts(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        string found = certificate?.GetCertHashString(HashAlgorithmName.SHA256) ?? "none";
        if (_controller.Fingerprint is { } pinned ? found == pinned : errors == SslPolicyErrors.None)
            return true;
        string fault = _controller.Fingerprint is not null ? "is not the pinned one"
            : chain?.ChainStatus.Any(static one => one.Status == X509ChainStatusFlags.NotTimeValid) == true
                ? "has expired or is not valid yet"
            : errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors) ? "is not from a trusted CA"
            : "is for another host name";
        _certificateFault = $"The certificate of {_controller} {fault}. Its SHA-256 fingerprint is {found}. Compare "
            + "that with the one that the controller displays, and then correct \"ca\" or \"sha256\".";
        return false;
    }

    private Uri Resolve(Uri from, string link) => Uri.TryCreate(from, link, out var url)
        && url.GetLeftPart(UriPartial.Authority) == _controller.ToString()
            ? url
            : throw new RedfishException(
                $"{_controller} refers to another host or port, {Quote(link)}, which is not contacted. Give the "
                + "controller's own address as \"url\".");

    private async Task<RedfishValue> SendAsync(string link, string? body, CancellationToken cancellationToken)
    {
        var url = Resolve(_controller.Url, link);
        for (int redirects = 0; ; redirects++)
        {
            using var response = await ExchangeAsync(url, body, cancellationToken);
            if ((int)response.StatusCode is 301 or 302 or 307 or 308 && response.Headers.Location is { } next
                && redirects < MaxRedirects)
            {
                url = Resolve(url, next.OriginalString);
                continue;
            }

            var value = Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken));
            return response.IsSuccessStatusCode ? value : throw Refusal(response.StatusCode, url, value["error"]);
        }
    }

    private async Task<HttpResponseMessage> ExchangeAsync(Uri url, string? body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, url);
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", _credentials);
        request.Headers.Add("Accept", "application/json");
        request.Headers.Add("OData-Version", "4.0");
        if (body is not null)
            request.Content = new StringContent(body, new MediaTypeHeaderValue("application/json"));
        try
        {
            return await _client.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException exception)
        {
            throw _certificateFault is { } fault ? new RedfishException(fault) : new RedfishException(
                $"The request to {_controller} failed: {Quote(exception.GetBaseException().Message)}. Check the "
                + "controller and the network to it.")
            {
                IsUnreachable = true,
            };
        }
    }

    private RedfishException Refusal(HttpStatusCode status, Uri url, RedfishValue error)
    {
        string? detail = error["@Message.ExtendedInfo"].Items.FirstOrDefault()["Message"].Text ?? error["message"].Text;
        string advice = status switch
        {
            HttpStatusCode.Unauthorized => " Check \"user\" and \"password\", and that the account is not locked.",
            HttpStatusCode.Forbidden => " Give the account the role Operator.",
            HttpStatusCode.BadRequest when url.HostNameType == UriHostNameType.Dns =>
                " An iDRAC refuses host names that it does not know: add the name to its ManualDNSEntry, or give its "
                + "IP address as \"url\".",
            _ => "",
        };
        return new RedfishException(
            $"{_controller} refused {Quote(url.AbsolutePath)} with HTTP status {(int)status}"
            + (detail is null ? "." : $": {Quote(detail)}.") + advice)
        {
            Status = status,
            IsUnreachable = status == HttpStatusCode.ServiceUnavailable,
        };
    }
}
