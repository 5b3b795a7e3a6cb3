// The probes of one Redis node or Sentinel. Strangers only send PING; the rest is read with the profile's login.

import { advise, adviceById } from '../../../../../shared/advice/advice.ts';
import type { ProbeRequestResponse, SecurityFix } from '../../../../../shared/model/readiness/security.ts';
import { appError } from '../../../../kit/app-error.ts';
import { unfencedUsers } from '../../../../servers/redis/acl/fenced-users.ts';
import { parseAclList, type AclUser } from '../../../../servers/redis/acl/acl-user.ts';
import { parseCommandInfo } from '../../../../servers/redis/guard.ts';
import { parseInfo } from '../../../../servers/redis/reading/parse-info.ts';
import { sentinelAddressFromId, type RedisAccess, type RedisReply } from '../../../../servers/redis/redis-access.ts';
import {
  probeFailed,
  memoiseAsync,
  probePassed,
  probeInconclusive,
  type ProbeOutcome,
  type SecurityProbes,
  type ProbeContext,
} from '../finding.ts';
import { tlsProbes, type TlsFixes } from '../tls-probes.ts';
import type { Vulnerability } from '../versions/known-holes.ts';
import { versionProbes, type RunningVersion } from '../versions/version-probes.ts';
import {
  evaluateBindAddresses,
  probeLogin,
  probePlainText,
  databaseProbeWording,
  type DatabaseProbeRequest,
} from './doors.ts';
import {
  applicationUsersInClientList,
  parentCommandName,
  DANGEROUS_REDIS_COMMANDS,
  canAclUserRun,
} from './redis-rights.ts';

const PING: DatabaseProbeRequest<string> = {
  sent: 'PING',
  bytes: Buffer.from('*1\r\n$4\r\nPING\r\n'),
  read(received) {
    if (!/^[+-]/.test(received.toString('latin1', 0, 1))) throw new Error('EPROTO');
    const end = received.indexOf('\r\n');
    return end < 0 ? undefined : received.toString('utf8', 0, end);
  },
  told: (line) => line.slice(0, 120),
};

const setPassword = (user: string) => adviceById(advise('redis.password', { user }));

function tlsFixes(isSentinel: boolean): TlsFixes {
  // The runbook changes the nodes, and not their Sentinels.
  const configure = (setting: string, value: string): Pick<SecurityFix, 'lines' | 'runbook'> => ({
    lines: `${setting} "${value}"`,
    ...(!isSentinel && { runbook: adviceById(advise('redis.tls-setting', { setting, value })) }),
  });
  return {
    protocols: { says: databaseProbeWording('fix.protocols'), ...configure('tls-protocols', 'TLSv1.2 TLSv1.3') },
    ciphers: { says: databaseProbeWording('fix.ciphers'), ...configure('tls-ciphers', 'ECDHE+AESGCM:ECDHE+CHACHA20') },
    certificate: { says: databaseProbeWording('fix.redis.certificate'), lines: 'tls-cert-file /etc/redis/server.crt' },
  };
}

const ENCRYPT: SecurityFix = {
  says: databaseProbeWording('fix.redis.encrypt'),
  lines: [
    ...['port 0', 'tls-port 6379', 'tls-cert-file /etc/redis/server.crt', 'tls-key-file /etc/redis/server.key'],
    ...['tls-ca-cert-file /etc/redis/ca.crt', 'tls-auth-clients no', 'tls-replication yes', 'tls-cluster yes'],
  ].join('\n'),
};

/** What several probes of a node read. */
function readingsOf(redis: RedisAccess, nodeId: string, signal: AbortSignal) {
  const send = (...command: readonly string[]): Promise<RedisReply> => redis.command(nodeId, command, { signal });
  return {
    send,
    info: memoiseAsync(async () => parseInfo(String(await send('INFO', 'server')))),
    /** A move's fence is temporary, and its users are copies of these. */
    users: memoiseAsync(async () => [...unfencedUsers(parseAclList(await send('ACL', 'LIST'))).values()]),
    /** Null: this version has no such setting. */
    async setting(name: string): Promise<string | null> {
      const pair = await send('CONFIG', 'GET', name);
      return Array.isArray(pair) && pair.length > 1 ? String(pair[1]) : null;
    },
    /** Which of these commands a user may run. */
    async allowed(commands: readonly string[]): Promise<(user: AclUser) => readonly string[]> {
      const table = await redis.commandBuffer(nodeId, ['COMMAND', 'INFO', ...commands.map(parentCommandName)], {
        signal,
      });
      const infos = (Array.isArray(table) ? table : []).map(parseCommandInfo);
      return (user) => commands.filter((command, index) => canAclUserRun(user, command, infos[index]));
    },
  };
}
type Readings = ReturnType<typeof readingsOf>;

/** `canRoll`: its nodes can be restarted one by one. */
export function redisSecurityProbes(
  redis: RedisAccess,
  nodeId: string,
  canRoll: boolean,
  probing: ProbeContext,
): SecurityProbes {
  const { signal } = probing;
  const way = redis.probeEndpoint(nodeId);
  const node = readingsOf(redis, nodeId, signal);
  const isSentinel = sentinelAddressFromId(nodeId) !== undefined;
  const upgrade = canRoll && !isSentinel ? adviceById(advise('redis.upgrade')) : undefined;
  const password: SecurityFix = isSentinel
    ? { says: databaseProbeWording('fix.sentinel.login'), lines: 'requirepass <password>' }
    : {
        says: databaseProbeWording('fix.redis.login'),
        lines: 'requirepass <password>\nmasterauth <password>',
        runbook: setPassword('default'),
      };

  async function judgeReply(line: string, evidence: readonly ProbeRequestResponse[]): Promise<ProbeOutcome> {
    if (line.startsWith('-NOAUTH')) return probePassed(databaseProbeWording('login.refused'), evidence);
    if (line.startsWith('-DENIED'))
      return probeFailed(databaseProbeWording('login.protected'), evidence, password, 'high');
    // Redis asks for the login before it says any of these.
    if (/^(?:\+PONG|-LOADING|-BUSY|-MISCONF|-MASTERDOWN)/.test(line))
      return probeFailed(databaseProbeWording('login.open'), evidence, password);
    if (!line.startsWith('-NOPERM')) return probeInconclusive(databaseProbeWording('login.odd'), evidence);
    const stranger = (await node.users()).find(({ name }) => name === 'default');
    if (stranger === undefined || grantsAny(stranger))
      return probeFailed(databaseProbeWording('login.limited'), evidence, password, 'high');
    return probePassed(databaseProbeWording('login.powerless'), [...evidence, userLine(stranger)]);
  }

  async function encryption(): Promise<ProbeOutcome> {
    const tried = await probePlainText(way, PING, ENCRYPT, signal);
    if (tried.state !== 'passed' || isSentinel) return tried;
    const port = await node.setting('port');
    const evidence = [...tried.evidence, { sent: 'CONFIG GET port', got: port ?? '' }];
    if (port === null || port === '0') return { ...tried, evidence };
    return probeFailed(databaseProbeWording('encryption.second-port', { port }), evidence, {
      says: databaseProbeWording('fix.redis.port'),
      lines: 'port 0',
    });
  }

  const holds = async ({ when, commands = [] }: Vulnerability): Promise<boolean> => {
    if (when === 'tls') return way.tls !== null || ((await node.setting('tls-port')) ?? '0') !== '0';
    const info = await node.info();
    if (when === 'cluster') return (info.get('redis_mode') ?? info.get('server_mode')) === 'cluster';
    const allowed = await node.allowed(commands);
    return (await node.users()).some((user) => allowed(user).length > 0);
  };
  return {
    login: () => probeLogin(way, PING, judgeReply, signal),
    encryption,
    ...(way.tls !== null && tlsProbes(way, tlsFixes(isSentinel), probing)),
    ...versionProbes({ running: () => runningOn(node), holds, upgrade }, probing.now()),
    ...(!isSentinel && {
      'default-users': () => probeUsers(node),
      'dangerous-commands': () => probeCommands(node),
      bind: () => probeBind(node),
    }),
  };
}

const grantsAny = ({ words }: AclUser): boolean => words.some((word) => /(?:^|[( ])\+/.test(word));

/** Never the hashes of its passwords. */
function userLine({ name, isOn, isOpen, rules }: AclUser): ProbeRequestResponse {
  return { sent: 'ACL LIST', got: `user ${name} ${isOn ? 'on' : 'off'} ${isOpen ? 'nopass' : '#…'} ${rules}` };
}

async function runningOn(node: Readings): Promise<RunningVersion> {
  const info = await node.info();
  // Valkey also tells the version of Redis that it once was.
  const product = info.has('valkey_version') ? 'valkey' : 'redis';
  const version = info.get(`${product}_version`);
  if (version === undefined) throw appError('unsupported', 'security.no-version');
  return { product, version, told: { sent: 'INFO server', got: `${product}_version:${version}` } };
}

async function probeUsers(node: Readings): Promise<ProbeOutcome> {
  const users = await node.users();
  const open = users.filter((user) => user.isOn && user.isOpen && grantsAny(user));
  if (open.length === 0) return probePassed(databaseProbeWording('users.closed'), users.map(userLine));
  const fix = { says: databaseProbeWording('fix.redis.users'), runbook: setPassword(open[0]!.name) };
  return probeFailed(
    databaseProbeWording('users.open', { users: open.map(({ name }) => name).join(', ') }),
    open.map(userLine),
    fix,
  );
}

/** Somebody must be able to look after the server, so a strong user counts only where applications work with it, or it is `default`. */
async function probeCommands(node: Readings): Promise<ProbeOutcome> {
  const users = await node.users();
  const [debug, modules] = [await node.setting('enable-debug-command'), await node.setting('enable-module-command')];
  const allowed = await node.allowed(
    DANGEROUS_REDIS_COMMANDS.filter(
      (name) => !(name === 'debug' && debug === 'no') && !(name === 'module|load' && modules === 'no'),
    ),
  );
  const strong = users.filter((user) => allowed(user).length > 0);
  const own = String(await node.send('ACL', 'WHOAMI'));
  const working = applicationUsersInClientList(String(await node.send('CLIENT', 'LIST')));
  const wrong = strong.filter(({ name }) => name === 'default' || (name !== own && working.has(name)));
  const [first] = wrong;
  if (first === undefined) {
    // Without the right to name its connections, Marsad cannot tell them from those of an application.
    const shared = strong.filter(({ name }) => name === own && working.has(name));
    if (shared.length > 0)
      return probeInconclusive(databaseProbeWording('commands.shared', { own }), shared.map(userLine));
    const names = strong.map(({ name }) => name).join(', ');
    const says =
      names === '' ? databaseProbeWording('commands.nobody') : databaseProbeWording('commands.idle', { users: names });
    return probePassed(says, (names === '' ? users : strong).map(userLine));
  }
  const says = wrong.map((user) =>
    databaseProbeWording(user.name === 'default' ? 'commands.default' : 'commands.application', {
      user: user.name,
      commands: allowed(user).join(', ').replaceAll('|', ' ').toUpperCase(),
    }),
  );
  // Replicas and Marsad itself may depend on `default`: they need users of their own first.
  const fix: SecurityFix =
    first.name === 'default'
      ? { says: databaseProbeWording('fix.redis.default'), runbook: adviceById(advise('redis.new-user')) }
      : {
          says: databaseProbeWording('fix.redis.commands'),
          runbook: adviceById(
            advise('redis.restrict-user', { user: first.name, rules: `${first.rules} -@dangerous +info` }),
          ),
        };
  return probeFailed(says, wrong.map(userLine), fix);
}

async function probeBind(node: Readings): Promise<ProbeOutcome> {
  const bind = await node.setting('bind');
  if (bind === null) return probeInconclusive(databaseProbeWording('bind.untold'));
  const addresses = bind.split(' ').flatMap((word) => (word === '' ? [] : [word.replace(/^-/, '')]));
  const fix = { says: databaseProbeWording('fix.bind'), lines: 'bind 127.0.0.1 <private-address>' };
  return evaluateBindAddresses(addresses, { sent: 'CONFIG GET bind', got: bind === '' ? '""' : bind }, fix);
}
