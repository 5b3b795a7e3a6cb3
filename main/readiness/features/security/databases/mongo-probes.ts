// The probes of one MongoDB member, and of the users that all members share. Of what a stranger is told, only yes or no is kept.

import { advise, adviceById, type Advice } from '../../../../../shared/advice/advice.ts';
import type { Document } from 'mongodb';
import type { MongoMember } from '../../../../../shared/model/mongo.ts';
import type { ProbeRequestResponse, SecurityFix } from '../../../../../shared/model/readiness/security.ts';
import type { Session } from '../../../../fleet/session.ts';
import { toMongoError } from '../../../../servers/mongo/errors.ts';
import { toMemberName } from '../../../../servers/mongo/member-name.ts';
import type { MongoAccess } from '../../../../servers/mongo/mongo-access.ts';
import { encodeMongoProbeCommand } from '../../../../servers/mongo/wire/bare-command.ts';
import { readMongoUserList } from '../../../../features/mongo-users/users.ts';
import {
  probeFailed,
  memoiseAsync,
  probePassed,
  probeInconclusive,
  type ProbeOutcome,
  type SecurityProbes,
  type ProbeContext,
} from '../finding.ts';
import { tlsProbes } from '../tls-probes.ts';
import type { Vulnerability } from '../versions/known-holes.ts';
import { versionProbes, type RunningVersion } from '../versions/version-probes.ts';
import {
  sendUnauthenticatedProbe,
  toProbeEvidence,
  evaluateBindAddresses,
  probeLogin,
  probePlainText,
  databaseProbeWording,
  type DatabaseProbeRequest,
} from './doors.ts';

const UNAUTHORIZED = 13;
const NO_SET = [76, 94];
const ANSWER_MS = 5000;

const asking = (command: Document): DatabaseProbeRequest<Document> => ({
  ...encodeMongoProbeCommand(command),
  sent: JSON.stringify(command),
  told: ({ ok, code, codeName }) => JSON.stringify({ ok, code, codeName }),
});

/** Needs a right on every kind of member. `listDatabases` is answered to the server's own machine where it has no users, as on an arbiter. */
const HOST = asking({ hostInfo: 1 });
const STATUS = asking({ replSetGetStatus: 1 });

const FIRST_USERS = adviceById(advise('mongo.create-users'));

/** The server lists only the options that it was given. */
function optionEvidence(name: string, given: unknown, byDefault: unknown): ProbeRequestResponse {
  const got = given === undefined ? `${name}: – (default: ${String(byDefault)})` : `${name}: ${String(given)}`;
  return { sent: 'getCmdLineOpts', got };
}

export function mongoMemberSecurityProbes(
  mongo: MongoAccess,
  member: MongoMember,
  { isInSet, voters }: { readonly isInSet: boolean; readonly voters: number },
  probing: ProbeContext,
): SecurityProbes {
  const { signal } = probing;
  const way = mongo.probeEndpoint(member.key);
  const send = async (command: Document): Promise<Document> => {
    try {
      return await mongo.member(member.key).db('admin').command(command, { maxTimeMS: ANSWER_MS, signal });
    } catch (error) {
      throw toMongoError(error, toMemberName(member).label);
    }
  };
  const started = memoiseAsync(async (): Promise<Document> => (await send({ getCmdLineOpts: 1 }))['parsed'] ?? {});
  /** The runbooks restart members one by one, which leaves a primary only if three or more vote. */
  const rolling = (advice: Advice): Pick<SecurityFix, 'runbook'> =>
    isInSet && voters >= 3 ? { runbook: adviceById(advice) } : {};
  const restart = rolling(advise('mongo.restart'));

  async function judgeReply({ ok, code }: Document, evidence: readonly ProbeRequestResponse[]): Promise<ProbeOutcome> {
    const lines = isInSet ? 'security:\n  keyFile: /etc/mongodb.key' : 'security:\n  authorization: enabled';
    if (ok === 1)
      return probeFailed(databaseProbeWording('login.open'), evidence, {
        says: databaseProbeWording('fix.mongo.login'),
        lines,
        ...rolling(advise('mongo.require-login')),
      });
    if (code !== UNAUTHORIZED) return probeInconclusive(databaseProbeWording('login.odd'), evidence);
    if (member.arbiter) return probePassed(databaseProbeWording('login.refused'), evidence);
    // Until it has a user, it lets its own machine make one; and then it also answers this.
    const status = await sendUnauthenticatedProbe(way, STATUS, signal);
    const isEmpty = status.how === 'answered' && (status.answer['ok'] === 1 || NO_SET.includes(status.answer['code']));
    if (!isEmpty) return probePassed(databaseProbeWording('login.refused'), evidence);
    const fix = { says: databaseProbeWording('fix.mongo.users'), runbook: FIRST_USERS };
    return probeFailed(databaseProbeWording('login.first-user'), [...evidence, toProbeEvidence(STATUS, status)], fix);
  }

  async function running(): Promise<RunningVersion> {
    const version = String((await send({ buildInfo: 1 }))['version']);
    return { product: 'mongodb', version, told: { sent: 'buildInfo', got: `version: ${version}` } };
  }

  const runsScripts = async (): Promise<boolean> => (await started())['security']?.javascriptEnabled !== false;
  async function holds({ when }: Vulnerability): Promise<boolean> {
    if (when === 'javascript') return runsScripts();
    if (when === 'zlib') return /zlib/.test((await started())['net']?.compression?.compressors ?? 'zlib');
    const reported = await send({ getParameter: 1, authenticationMechanisms: 1 });
    return String(reported['authenticationMechanisms']).includes('OIDC');
  }

  const tls = (line: string): string => `net:\n  tls:\n    ${line}`;
  const encrypt: SecurityFix = {
    says: databaseProbeWording('fix.mongo.encrypt'),
    lines: tls(
      'mode: requireTLS\n    certificateKeyFile: /etc/mongodb.pem\n    CAFile: /etc/mongodb-ca.pem\n    allowConnectionsWithoutCertificates: true',
    ),
    // Where the console has TLS already, the members take it, and only the second run is left.
    ...rolling(advise('mongo.require-login', { step: way.tls === null ? 'prepare' : 'enforce', tls: 'yes' })),
  };
  const fixes = {
    protocols: {
      says: databaseProbeWording('fix.protocols'),
      lines: tls('disabledProtocols: TLS1_0,TLS1_1'),
      ...restart,
    },
    ciphers: {
      says: databaseProbeWording('fix.ciphers'),
      lines: 'setParameter:\n  opensslCipherConfig: ECDHE+AESGCM',
      ...restart,
    },
    certificate: {
      says: databaseProbeWording('fix.mongo.certificate'),
      runbook: adviceById(advise('mongo.renew-certificates')),
    },
  };
  return {
    login: () => probeLogin(way, HOST, judgeReply, signal),
    encryption: () => probePlainText(way, HOST, encrypt, signal),
    ...(way.tls !== null && tlsProbes(way, fixes, probing)),
    ...versionProbes(
      { running: memoiseAsync(running), holds, upgrade: rolling(advise('mongo.upgrade')).runbook },
      probing.now(),
    ),
    async bind() {
      const { bindIp, bindIpAll } = (await started())['net'] ?? {};
      const addresses = bindIpAll === true ? ['*'] : String(bindIp ?? 'localhost').split(/\s*,\s*/);
      const evidence =
        bindIpAll === true
          ? optionEvidence('net.bindIpAll', true, false)
          : optionEvidence('net.bindIp', bindIp, 'localhost');
      const fix = {
        says: databaseProbeWording('fix.bind'),
        lines: 'net:\n  bindIp: localhost,<private-address>',
        ...rolling(advise('mongo.require-login', { listen: 'own' })),
      };
      return evaluateBindAddresses(addresses, evidence, fix);
    },
    async 'server-scripts'() {
      if (member.arbiter) return null;
      const isOn = await runsScripts();
      const evidence = [
        optionEvidence('security.javascriptEnabled', (await started())['security']?.javascriptEnabled, true),
      ];
      const fix = {
        says: databaseProbeWording('fix.mongo.scripts'),
        lines: 'security:\n  javascriptEnabled: false',
        ...restart,
      };
      return isOn
        ? probeFailed(databaseProbeWording('scripts.on'), evidence, fix)
        : probePassed(databaseProbeWording('scripts.off'), evidence);
    },
  };
}

/** MongoDB comes with no user, so what is left as it came is having none. */
export function mongoUserSecurityProbes(session: Session, { signal, now }: ProbeContext): SecurityProbes {
  const read = memoiseAsync(() => readMongoUserList(session, now(), signal));
  const create: SecurityFix = { says: databaseProbeWording('fix.mongo.users'), runbook: FIRST_USERS };
  return {
    async 'default-users'() {
      const { rows } = await read();
      const evidence = [{ sent: 'usersInfo', got: `[${rows.map(({ id }) => id).join(', ')}]` }];
      return rows.length === 0
        ? probeFailed(databaseProbeWording('users.none'), evidence, create)
        : probePassed(databaseProbeWording('users.named', { count: rows.length }), evidence);
    },
    async 'dangerous-commands'() {
      const { rows, unread, isOpen } = await read();
      if (isOpen)
        return probeFailed(
          databaseProbeWording('commands.everybody'),
          [{ sent: 'connectionStatus', got: 'authenticatedUsers: []' }],
          create,
        );
      const wrong = rows.filter(({ finding }) => finding === 'admin-application');
      const evidence = (wrong.length === 0 ? rows : wrong).map(({ id, roles, applications }) => ({
        sent: 'usersInfo, $currentOp',
        got: `${id}: ${roles.join(', ')}; [${applications.join(', ')}]`,
      }));
      if (wrong.length > 0) {
        const says = databaseProbeWording('commands.administrator', { users: wrong.map(({ id }) => id).join(', ') });
        return probeFailed(says, evidence, {
          says: databaseProbeWording('fix.mongo.administrator'),
          runbook: FIRST_USERS,
        });
      }
      if (unread.length === 0) return probePassed(databaseProbeWording('commands.no-administrator'), evidence);
      return probeInconclusive(
        unread.map(({ why }) => why),
        evidence,
      );
    },
  };
}
