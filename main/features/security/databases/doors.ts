// What Redis and MongoDB are probed for alike: who gets in, whether it is encrypted, and where they listen.

import { isIP } from 'node:net';
import type { Exchange, Fix } from '../../../../shared/model/ready/security.ts';
import { wordingsOf } from '../../../../shared/text.ts';
import type { ProbeEndpoint } from '../../../connect/endpoint.ts';
import { failed, passed, unknown, type ProbeOutcome } from '../finding.ts';
import { sendProbe, type ProbeResult, type SocketProbeRequest } from '../../../connect/probe.ts';
import { isPrivate } from '../networks.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

export const w = wordingsOf(en, ar);

/** A question that changes nothing, with how it and its answer are written in the evidence. */
export interface Asking<Answer> extends SocketProbeRequest<Answer> {
  readonly sent: string;
  told(answer: Answer): string;
}

export const exchangeOf = <Answer>(
  { sent, told: reported }: Asking<Answer>,
  probed: ProbeResult<Answer>,
  how = '',
): Exchange => ({
  sent: `${sent}${how}`,
  got: probed.how === 'answered' ? reported(probed.answer) : probed.code,
});

/** Without a password, and without the profile's client certificate, which is a login too. */
export function askUnauthenticated<Answer>(endpoint: ProbeEndpoint, asking: Asking<Answer>, signal: AbortSignal) {
  return sendProbe(endpoint, endpoint.tls && { cert: undefined, key: undefined }, asking, signal);
}

export async function probeLogin<Answer>(
  endpoint: ProbeEndpoint,
  asking: Asking<Answer>,
  judge: (answer: Answer, evidence: readonly Exchange[]) => Promise<ProbeOutcome> | ProbeOutcome,
  signal: AbortSignal,
): Promise<ProbeOutcome> {
  const unauthenticated = await askUnauthenticated(endpoint, asking, signal);
  const evidence = [exchangeOf(asking, unauthenticated)];
  if (unauthenticated.how === 'answered') return judge(unauthenticated.answer, evidence);
  if (unauthenticated.how === 'refused' && endpoint.tls?.cert !== undefined) {
    const known = await sendProbe(endpoint, {}, asking, signal);
    if (known.how === 'answered')
      return passed(w('login.certificate'), [...evidence, exchangeOf(asking, known, ' (client certificate)')]);
  }
  return unknown(w('silent'), evidence);
}

/** Of the port that the profile names. */
export async function probePlainText<Answer>(
  endpoint: ProbeEndpoint,
  asking: Asking<Answer>,
  fix: Fix,
  signal: AbortSignal,
) {
  const plain = await sendProbe(endpoint, null, asking, signal);
  const evidence = [exchangeOf(asking, plain, ' (without TLS)')];
  if (plain.how === 'answered') return failed(w('encryption.plain'), evidence, fix);
  if (endpoint.tls === null || plain.how !== 'refused') return unknown(w('silent'), evidence);
  // A server that is full, or a proxy with nothing behind it, hangs up on everybody.
  const secure = await sendProbe(endpoint, {}, asking, signal);
  const both = [...evidence, exchangeOf(asking, secure, ' (TLS)')];
  return secure.how === 'answered' ? passed(w('encryption.only'), both) : unknown(w('silent'), both);
}

export function judgeBind(addresses: readonly string[], reported: Exchange, fix: Fix): ProbeOutcome {
  const isAll = (address: string): boolean => /^(?:\*|0\.0\.0\.0|::|::\*|::0)$/.test(address);
  if (addresses.length === 0 || addresses.some(isAll)) return failed(w('bind.all'), [reported], fix);
  const open = addresses.filter((address) => isIP(address) !== 0 && !isPrivate(address));
  if (open.length > 0) return failed(w('bind.public', { addresses: open.join(', ') }), [reported], fix, 'high');
  return passed(w('bind.named', { addresses: addresses.join(', ') }), [reported]);
}
