// Sends a result as a mail by SMTP. It sends a password only over TLS or to a relay on this machine, and always checks the certificate,
// against the system's authorities or the given one.

import { formatAddress, isLoopback } from '../../../shared/address.ts';
import { AppError } from '../../../shared/errors.ts';
import type { EmailSettings } from '../../../shared/model/alerting/notification.ts';
import { readPem } from '../../kit/files/user-file.ts';
import { trustSystemAuthorities } from '../../servers/connect/tls-files.ts';
import type { NotificationMessage } from './message.ts';
import { appError } from '../../kit/app-error.ts';
import { withBackoff, type Backoff } from './tries.ts';
import { retry } from '../../../shared/errors/retry.ts';

export interface EmailAttachment {
  readonly fileName: string;
  readonly mediaType: string;
  readonly content: Buffer;
}

export interface Mail extends NotificationMessage {
  readonly attachments?: readonly EmailAttachment[];
}

export interface EmailOptions {
  readonly settings: EmailSettings;
  readonly password: string | undefined;
  /** Absent: it is tried once. */
  readonly tries?: Backoff;
  /** Called when the server has taken the mail for some recipients, while others may still be tried again. */
  readonly onAccepted?: () => void;
}

/** The server's answer to one RCPT TO. */
interface Refusal {
  readonly recipient?: string | undefined;
  readonly responseCode?: number | undefined;
}

const LIMIT_MS = 15_000;

/**
 * Resolves only when the server has taken the mail for every recipient. Those deferred with 4xx are tried again, without the others.
 * Throws `unreachable`, `denied` or `bad_request`, each with what to do.
 */
export async function sendEmail(message: Mail, options: EmailOptions): Promise<void> {
  const { settings, tries, onAccepted } = options;
  let pending: readonly string[] = settings.to;
  let refusals: readonly Refusal[] = [];
  let isAccepted = false;
  const notReached = (): AppError => refusedRecipients(refusals, isAccepted, settings);

  async function sendToPending(): Promise<void> {
    const { accepted, refused } = await transmit(message, pending, options);
    refusals = [...refusals.filter((refusal) => !isDeferred(refusal)), ...refused];
    pending = refused.filter(isDeferred).map(({ recipient = '' }) => recipient);
    isAccepted ||= accepted;
    if (accepted) onAccepted?.();
    if (refusals.length > 0) throw notReached();
  }

  try {
    await (tries === undefined ? sendToPending() : retry(sendToPending, withBackoff(tries)));
  } catch (error) {
    throw isAccepted ? notReached() : error; // whatever ended the tries, what matters now is who has not got it
  }
}

function isDeferred({ responseCode }: Refusal): boolean {
  return responseCode !== undefined && responseCode < 500;
}

function refusedRecipients(refusals: readonly Refusal[], isAccepted: boolean, settings: EmailSettings): AppError {
  const where = formatAddress(settings);
  const recipients = refusals.map(({ recipient, responseCode }) => `${recipient} (${responseCode})`).join(', ');
  const retryable = refusals.some(isDeferred);
  if (isAccepted) return appError('denied', 'notifications.recipients-refused', { where, recipients }, { retryable });
  const number = `: ${recipients}`;
  return retryable
    ? appError('unreachable', 'notifications.recipients-deferred', { where, recipients })
    : appError('denied', 'notifications.mail-server-refused-sender-or', { where, number });
}

/** One SMTP transaction. Its headers name all recipients, its envelope only `recipients`. */
async function transmit(
  message: Mail,
  recipients: readonly string[],
  { settings, password }: EmailOptions,
): Promise<{ readonly accepted: boolean; readonly refused: readonly Refusal[] }> {
  const { host, port, security, username, from, to } = settings;
  if (username !== undefined && security === 'none' && !isLoopback(host)) {
    throw appError('denied', 'notifications.password-not-sent-without-tls');
  }
  if (username !== undefined && password === undefined) {
    throw appError('denied', 'notifications.mail-servers-password-not-known', { username });
  }
  const ca = settings.caFile === undefined ? undefined : await readCertificate(settings.caFile);
  if (ca === undefined && security !== 'none') trustSystemAuthorities();
  const { default: nodemailer } = await import('nodemailer'); // large, and seldom wanted
  const transport = nodemailer.createTransport({
    host,
    port,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    connectionTimeout: LIMIT_MS,
    greetingTimeout: LIMIT_MS,
    socketTimeout: LIMIT_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
    tls: { minVersion: 'TLSv1.2', ...(ca === undefined ? {} : { ca }) },
    ...(username === undefined ? {} : { auth: { user: username, pass: password ?? '' } }),
  });
  try {
    const sent = await transport.sendMail({
      envelope: { from, to: [...recipients] },
      from: { name: 'Marsad', address: from },
      to: [...to],
      subject: message.subject,
      text: message.body,
      attachments: (message.attachments ?? []).map(({ fileName, mediaType, content }) => ({
        filename: fileName,
        contentType: mediaType,
        content,
      })),
    });
    return { accepted: true, refused: (sent as Pick<MailError, 'rejectedErrors'>).rejectedErrors ?? [] };
  } catch (error) {
    const { code, rejectedErrors } = error as MailError;
    if (code === 'EENVELOPE' && rejectedErrors?.length) return { accepted: false, refused: rejectedErrors };
    throw mapped(error as MailError, settings);
  } finally {
    transport.close();
  }
}

function readCertificate(file: string): Promise<string> {
  return readPem(file, (code) =>
    appError('bad_request', 'notifications.certificate-file-cannot-read', { code }, { hint: file }),
  );
}

interface MailError extends Error {
  readonly code?: string;
  readonly responseCode?: number;
  readonly rejectedErrors?: readonly Refusal[];
}

/** The server's own words may repeat what was sent to it: its number is enough. */
function mapped({ code, responseCode, message }: MailError, { host, port }: EmailSettings): AppError {
  const where = formatAddress({ host, port });
  const number = responseCode === undefined ? '' : ` (${responseCode})`;
  const isForNow = isDeferred({ responseCode }); // the same mail may be taken later
  if (code === 'EAUTH' && !isForNow) {
    return appError('denied', 'notifications.mail-server-refused-name-or', { where, number });
  }
  if (code === 'EMESSAGE' && !isForNow) return appError('denied', 'notifications.mail-refused', { where, number });
  if (code === 'EENVELOPE' && !isForNow) {
    return appError('denied', 'notifications.mail-server-refused-sender-or', { where, number });
  }
  if (/certificate|self.signed|altname|issuer|CERT/i.test(`${code} ${message}`)) {
    return appError('denied', 'notifications.certificate-not-trusted', { where });
  }
  if (code === 'ETLS' || /wrong version number|STARTTLS/i.test(message)) {
    return appError('denied', 'notifications.tls-with-could-not-agreed', { where });
  }
  return appError('unreachable', 'notifications.mail-server-did-not-take', {
    where,
    code: code ?? 'no answer',
    number,
  });
}
