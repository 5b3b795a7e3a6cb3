// A reply as text, in the way of `redis-cli`. What is stored may be anything: nothing of it acts on a terminal or a page.
// Passwords are taken out of replies here, too.

import { printableBytes } from '../keys/key-name.ts';
import type { RedisBufferReply, RedisCommand, RedisReply } from '../redis-access.ts';

export const MAX_REPLY_CHARACTERS = 100_000;

export interface FormattedRedisReply {
  readonly text: string;
  readonly isCut: boolean;
}

export function formatRedisReply(reply: RedisBufferReply): FormattedRedisReply {
  // INFO and its like answer with whole pages, so their lines stay lines.
  const lines = Buffer.isBuffer(reply)
    ? reply
        .toString('latin1')
        .split(/\r?\n/)
        .map((line) => printableBytes(Buffer.from(line, 'latin1')))
    : [...linesOf(reply)];
  const text = lines.join('\n').trimEnd();
  return { text: text.slice(0, MAX_REPLY_CHARACTERS), isCut: text.length > MAX_REPLY_CHARACTERS };
}

function* linesOf(reply: RedisBufferReply): Generator<string> {
  if (!Array.isArray(reply)) return yield scalar(reply);
  if (reply.length === 0) return yield '(empty)';
  const width = String(reply.length).length;
  for (const [index, element] of reply.entries()) {
    const number = `${String(index + 1).padStart(width)}) `;
    let isFirst = true;
    for (const line of linesOf(element)) {
      yield `${isFirst ? number : ' '.repeat(number.length)}${line}`;
      isFirst = false;
    }
  }
}

function scalar(reply: Buffer | number | null): string {
  if (reply === null) return '(nil)';
  return typeof reply === 'number' ? `(integer) ${reply}` : `"${printableBytes(reply).replaceAll('"', '\\"')}"`;
}

// Passwords in the replies of servers. What somebody asks for is drawn on screens and kept in journals, which more people read than may
// know a password.

/** As Redis itself writes it in its slow log. */
const INSTEAD = Buffer.from('(redacted)');
/** Of servers and of their modules: requirepass, masterauth, tls-key-file-pass, search-oss-global-password. */
const SECRET_SETTING = /(pass|password|passphrase|auth)$|secret|token/i;
/** SHA-256, as ACL LIST and ACL GETUSER tell a password. */
const HASH = /\b[0-9a-f]{64}\b/g;

export function isSecretSetting(name: string): boolean {
  return SECRET_SETTING.test(name);
}

/** The reply to `command`. Whether there is a password at all can still be seen. */
export function redactRedisReply(command: RedisCommand, reply: RedisBufferReply): RedisBufferReply {
  const [name, subcommand] = command.map((word) => String(word).toUpperCase());
  if (name === 'ACL') return withoutHashes(reply);
  if (name !== 'CONFIG' || subcommand !== 'GET' || !Array.isArray(reply)) return reply;
  return reply.map((value, index) => {
    const isSecret = index % 2 === 1 && isSecretSetting(String(reply[index - 1]));
    return isSecret && String(value) !== '' ? INSTEAD : value;
  });
}

function withoutHashes(reply: RedisBufferReply): RedisBufferReply {
  if (Array.isArray(reply)) return reply.map(withoutHashes);
  if (!Buffer.isBuffer(reply)) return reply;
  return Buffer.from(reply.toString('latin1').replaceAll(HASH, String(INSTEAD)), 'latin1');
}

export function replyAsText(reply: RedisBufferReply): RedisReply {
  if (Array.isArray(reply)) return reply.map(replyAsText);
  return Buffer.isBuffer(reply) ? reply.toString() : reply;
}
