using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Archiver.Alerting;

/// <summary>A way to deliver alerts.</summary>
/// <param name="Name">"mail", "webhook" or "program".</param>
/// <param name="Target">Its recipient, without any secret.</param>
/// <param name="Send">Delivers one, or throws.</param>
internal sealed record AlertChannel(string Name, string Target, Func<Alert, CancellationToken, Task> Send)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The configured channels.</summary>
    public static IEnumerable<AlertChannel> List(AlertSettings settings, SecretFiles secrets)
    {
        if (settings.Mail is { } mail)
            yield return new("mail", string.Join(", ", mail.To), (alert, end) => MailAsync(mail, secrets, alert, end));
        if (settings.Webhook is { } url)
            yield return new("webhook", url.Host, (alert, end) => PostAsync(url, alert, end));
        if (settings.Program is { } program)
            yield return new("program", program, (alert, end) => RunAsync(program, alert, end));
    }

    /// <summary>Delivers an alert within a timeout.</summary>
    /// <returns>Why that has failed; null if it has not.</returns>
    public async Task<string?> TrySendAsync(Alert alert, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);

        // No fault of a channel may end the process, which serves the recalls.
        var failure = await Attempt.CatchAsync(() => Send(alert, either.Token), _ => true);
        cancellationToken.ThrowIfCancellationRequested();
        string? cause = failure is null ? null
            : timeout.IsCancellationRequested ? $"There was no response within {Timeout.TotalSeconds} seconds."
            : failure.Message.ReplaceLineEndings(" ");
        return cause is null ? null : $"The alert did not reach {Target}. Check alerts.{Name}. The cause was: {cause}";
    }

    private static async Task MailAsync(MailSettings mail, SecretFiles secrets, Alert alert, CancellationToken end)
    {
        using var message = new MimeMessage { Subject = alert.Title, Body = new TextPart { Text = alert.ToText() } };
        message.From.Add(MailboxAddress.Parse(mail.From));
        message.To.AddRange(mail.To.Select(MailboxAddress.Parse));
        message.Headers.Add("Auto-Submitted", "auto-generated");
        var security = mail.Security switch
        {
            MailSecurity.StartTls => SecureSocketOptions.StartTls,
            MailSecurity.Tls => SecureSocketOptions.SslOnConnect,
            _ => SecureSocketOptions.None,
        };

        // Servers with a private CA seldom publish revocations, and the Internet may be what is down.
        using var client = new SmtpClient { CheckCertificateRevocation = false };
        await client.ConnectAsync(mail.Server, mail.Port, security, end);
        if (mail.PasswordFile is { } file)
        {
            string password = secrets.Read(file, isConfigured: true) ?? throw new IOException($"{file} is missing.");
            await client.AuthenticateAsync(mail.User, password.TrimEnd('\r', '\n'), end);
        }

        _ = await client.SendAsync(new SmtpSendRequest(message), end);

        // The server has the message, whatever happens now.
        await client.DisconnectAsync(quit: true, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async Task PostAsync(Uri url, Alert alert, CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false };
        using var client = new HttpClient(handler);
        using var request = new HttpRequestMessage(HttpMethod.Post, url)
        {
            Content = new StringContent(alert.ToJson(), Encoding.UTF8, "application/json"),
        };
        using var response =
            await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if (!response.IsSuccessStatusCode)
            throw new IOException($"It answered with HTTP status {(int)response.StatusCode}.");
    }

    private static async Task RunAsync(string program, Alert alert, CancellationToken cancellationToken)
    {
        TrustedPaths.RequireProgram(program, "alert program");
        using var process = Process.Start(new ProcessStartInfo(program)
        {
            CreateNoWindow = true,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        process.BeginOutputReadLine();
        await using var killing = cancellationToken.Register(() => process.Kill(entireProcessTree: true));

        // The program need not read its input.
        _ = await Attempt.CatchAsync(
            async () =>
            {
                await using var input = process.StandardInput.BaseStream;
                await input.WriteAsync(Encoding.UTF8.GetBytes(alert.ToJson() + "\n"), cancellationToken);
            },
            exception => exception is IOException);
        await process.WaitForExitAsync(cancellationToken);
        if (process.ExitCode != 0)
            throw new IOException($"It exited with status {process.ExitCode}.");
    }
}
