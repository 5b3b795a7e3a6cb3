// A certificate that signs itself. Node makes keys and no certificates, and a trainer's machine may have no openssl. Trainees know it by
// the mark in their token, so its name and dates say nothing.

import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto';

export interface TlsIdentity {
  /** Both as PEM. */
  readonly key: string;
  readonly cert: string;
}

/** One element of DER. None here is longer than 255 bytes. */
function element(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  return Buffer.concat([Buffer.from([tag, ...(content.length > 127 ? [0x81] : []), content.length]), content]);
}
const sequence = (...parts: readonly Uint8Array[]): Buffer => element(0x30, ...parts);

const ED25519 = sequence(element(0x06, Buffer.from('2b6570', 'hex')));
const COMMON_NAME = element(0x06, Buffer.from('550403', 'hex'));
const NAME = sequence(element(0x31, sequence(COMMON_NAME, element(0x0c, Buffer.from('marsad-class')))));
const ALWAYS = sequence(element(0x17, Buffer.from('250101000000Z')), element(0x18, Buffer.from('99991231235959Z')));

export function createSelfSignedTlsIdentity(): TlsIdentity {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const serial = element(0x02, Buffer.from([1]));
  const body = sequence(serial, ED25519, NAME, ALWAYS, NAME, publicKey.export({ type: 'spki', format: 'der' }));
  const whole = sequence(body, ED25519, element(0x03, Buffer.from([0]), sign(null, body, privateKey)));
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: new X509Certificate(whole).toString(),
  };
}
