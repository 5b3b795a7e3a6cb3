// The only parser of CLIENT LIST and CLIENT INFO, which have one line for each connection, such as `id=3 addr=127.0.0.1:52555 name= age=8 …`.

/** A field that the server does not report is empty, 0 or null. */
export interface ListedClient {
  readonly id: string;
  readonly address: string;
  readonly host: string;
  /** The server's end of the connection. */
  readonly localAddress: string;
  readonly name: string;
  readonly user: string;
  readonly library: string;
  readonly flags: string;
  /** Its last one, in lower case, such as `client|list`. */
  readonly command: string;
  readonly database: number;
  readonly ageMs: number;
  readonly idleMs: number;
  readonly subscriptions: number;
  readonly bytes: number | null;
  /** Of the replies that it has yet to read. */
  readonly waitingBytes: number;
}

/** The caller handles a refusal: an error in place of the reply has no clients. */
export function parseClientList(reply: unknown): readonly ListedClient[] {
  return String(reply)
    .split('\n')
    .flatMap((line) => (line.startsWith('id=') ? parseClient(` ${line.trimEnd()} `) : []));
}

/** Redis allows no space in a value, but it allows `=`. */
function parseClient(line: string): ListedClient {
  const field = (name: string): string => {
    const start = line.indexOf(` ${name}=`);
    return start < 0 ? '' : line.slice(start + name.length + 2, line.indexOf(' ', start + 1));
  };
  const [address, bytes] = [field('addr'), field('tot-mem')];
  return {
    id: field('id'),
    address,
    host: address.replace(/:\d+$/, ''),
    localAddress: field('laddr'),
    name: field('name'),
    user: field('user'),
    library: field('lib-name'),
    flags: field('flags'),
    command: field('cmd'),
    database: Number(field('db')),
    ageMs: Number(field('age')) * 1000,
    idleMs: Number(field('idle')) * 1000,
    subscriptions: Number(field('sub')) + Number(field('psub')) + Number(field('ssub')),
    bytes: bytes === '' ? null : Number(bytes),
    waitingBytes: Number(field('omem')),
  };
}

/** A client that runs MONITOR has a replica's flag too. */
export const isReplicationLink = ({ flags }: ListedClient): boolean => /[MS]/.test(flags) && !flags.includes('O');

export const isSentinelClient = ({ name }: ListedClient): boolean => name.startsWith('sentinel-');
