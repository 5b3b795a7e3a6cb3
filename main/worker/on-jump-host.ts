// Gives a command the engine of a worker on the connection's jump host in place of its own. The command plans, confirms and follows as always.

import { join } from 'node:path';
import { z } from 'zod';
import { Lifetime } from '../../shared/lifetime.ts';
import { Secrets, type Profile, type SshHost } from '../../shared/model/profile.ts';
import type { RpcClient } from '../../shared/wire/rpc-client.ts';
import { createAuditLog } from '../audit/audit-log.ts';
import { audited, type AuditedAction } from '../audit/audited.ts';
import { SshTunnel } from '../connect/ssh-tunnel.ts';
import { appError } from '../kit/app-error.ts';
import { systemClock } from '../kit/system-clock.ts';
import { findProfile } from '../terminal/choose-profile.ts';
import { readSecrets, secretsOf } from '../terminal/passwords.ts';
import { stateOf, type AppSession } from '../terminal/session.ts';
import { reachWorker } from './reach-worker.ts';
import { describeSetup } from './setup.ts';

export async function onJumpHost<Result>(
  session: AppSession,
  program: string,
  command: (session: AppSession) => Promise<Result>,
): Promise<Result> {
  const { options, signal } = session;
  const { profile, missingSecrets } = await findProfile(session);
  const { ssh } = profile;
  if (ssh === undefined) throw appError('bad_request', 'worker.needs-jump-host', { name: profile.name });
  const setup = await describeSetup(session.host, [profile, ...(await othersBehind(session, ssh, profile.id))]);
  const source = { file: options.passwordFile, given: secretsOf(profile.id), signal };
  const { sshPassword } = missingSecrets.includes('sshPassword') ? await readSecrets(['sshPassword'], source) : {};
  const lifetime = new Lifetime('worker');
  let worker: RpcClient | undefined;
  try {
    const machine = new SshTunnel({ target: ssh, password: sshPassword, lifetime });
    worker = await reachWorker({ machine, place: ssh.host, program }, setup, { lifetime, signal });
    const call = guardCalls(worker, createRecorder(session, profile.id, ssh.host, lifetime));
    const app = { ...session.app, call, watch: worker.watch, isOwnRun: () => false };
    return await command({ ...session, app, options: { ...options, profile: profile.id } });
  } catch (error) {
    throw worker?.closed ? appError('unreachable', 'worker.lost', { place: ssh.host }, { cause: error }) : error;
  } finally {
    await lifetime.dispose();
  }
}

async function othersBehind(session: AppSession, { host, port }: SshHost, ownId: string): Promise<readonly Profile[]> {
  const { profiles } = await stateOf(session, 'profiles.watch', {});
  return Object.values(profiles)
    .map(({ profile }) => profile)
    .filter(({ id, ssh }) => id !== ownId && ssh?.host === host && ssh.port === port);
}

type Recorder = <Result>(
  about: Pick<AuditedAction, 'action' | 'subject' | 'why'>,
  work: () => Promise<Result>,
) => Promise<Result>;

/** The worker's audit log has the whole run. The console's own says what was asked of which worker. */
function createRecorder({ host, log }: AppSession, profileId: string, worker: string, lifetime: Lifetime): Recorder {
  const audit = createAuditLog({
    folder: join(host.paths.data, 'audit'),
    anchorFolder: host.paths.settings,
    secrets: host.secrets,
    clock: systemClock,
    report: (error) => log.error('worker.audit', { error }),
  });
  lifetime.add(() => audit.idle());
  return (about, work) =>
    audited({ audit, operator: () => host.operator }, { ...about, profileId, after: { worker } }, work);
}

const RECORDED_CALLS = /^(?:runbooks|runs)\.(start|cancel|pause|continue|answer|resume|undo|stop)$/;

const Request = z.looseObject({
  runbookId: z.string().optional(),
  runId: z.string().optional(),
  reason: z.string().optional(),
  secrets: Secrets.optional(),
});

function guardCalls(worker: RpcClient, record: Recorder): RpcClient['call'] {
  return async (name, input, options) => {
    const { runbookId, runId = '', reason = '', secrets } = Request.parse(input);
    if (runbookId !== undefined && !runbookId.startsWith('backup.'))
      throw appError('bad_request', 'worker.only-backups', { runbookId });
    const { sshPassword: _ssh, cloudflareToken: _token, ...needed } = secrets ?? {};
    const send = () => worker.call(name, secrets ? { ...input, secrets: needed } : input, options);
    const verb = RECORDED_CALLS.exec(name)?.[1];
    return verb ? record({ action: `worker.${verb}`, subject: runbookId ?? runId, why: reason }, send) : send();
  };
}
