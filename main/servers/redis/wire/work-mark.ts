// Redis counts commands, but not who sent them. While Marsad works on keys it therefore also sends DBSIZE, which applications have no use
// for. Every console sees that counter grow, on whatever machine it runs: see ../traffic/own-traffic.ts.

import { discardAs } from '../../../../shared/errors/discard.ts';

/** It takes constant time, touches no key, and is in the same ACL categories as EXISTS and PTTL. */
export const OWN_TRAFFIC_MARKER_COMMAND = 'DBSIZE';

/** A scan asks these of its largest keys. */
export const KEY_LENGTH_COMMANDS = ['STRLEN', 'HLEN', 'LLEN', 'SCARD', 'ZCARD', 'XLEN'];
/** The inventory reads the start of some values with these, to learn what the keys are for. */
export const VALUE_SAMPLE_COMMANDS = ['GETRANGE', 'HRANDFIELD'];
/** Commands on keys that applications send, too. The others that Marsad sends, such as DUMP, need no marker. */
export const SHARED_KEY_LOOKUP_COMMANDS = [
  ...['TYPE', 'PTTL', 'PEXPIRETIME', 'EXISTS'],
  ...['HSCAN', 'SSCAN', 'ZSCAN', 'HPEXPIRETIME'],
  ...KEY_LENGTH_COMMANDS,
  ...VALUE_SAMPLE_COMMANDS,
];
export const SHARED_NON_LOOKUP_COMMANDS = [
  'SCAN',
  'UNLINK',
  'PEXPIRE',
  'PEXPIREAT',
  'PERSIST',
  'RENAME',
  'RENAMENX',
  'EVAL',
  'SELECT',
];

const NEEDS_MARK: ReadonlySet<string> = new Set(
  [...SHARED_KEY_LOOKUP_COMMANDS, ...SHARED_NON_LOOKUP_COMMANDS].filter((name) => name !== 'SELECT'),
);

/** Well below the time between two readings. */
const MARK_EVERY_MS = 200;

export function needsOwnTrafficMarker([name]: readonly (string | Buffer)[]): boolean {
  return NEEDS_MARK.has(String(name).toUpperCase());
}

const EXISTS_FIRST =
  /^(?:\*2\r\n\$6\r\nSELECT\r\n\$\d+\r\n\d+\r\n)?(?:\*1\r\n\$6\r\nASKING\r\n)?\*2\r\n\$6\r\nEXISTS\r\n/;

/** Of encoded batches only these need a mark. Any other may be the rest of a transaction, where no command must come between. */
export function startsWithExistsCommand(batch: Buffer): boolean {
  return EXISTS_FIRST.test(batch.toString('latin1', 0, 80));
}

/** Returns a function to call before each batch of one socket. After a refusal it sends nothing, so as not to fill the ACL log. */
export function createOwnTrafficMarker(send: () => Promise<unknown>): () => void {
  let nextMs = 0;
  return () => {
    const nowMs = performance.now();
    if (nowMs < nextMs) return;
    nextMs = nowMs + MARK_EVERY_MS;
    send().catch(discardAs('tried-again', () => (nextMs = Infinity)));
  };
}

/** True for the names that Marsad gives its connections: those that watch, runs and leases. The load of a lab is an application. */
export function isMarsadClientName(name: string): boolean {
  return /^marsad(?:$|-(?:run|lease|claim):)/.test(name);
}
