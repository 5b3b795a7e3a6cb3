// Opens a client of the engine of a connection's worker. Commands and screens share it, so what may be sent there, and what the console's own
// audit log says of it, is decided here.

import { z } from 'zod';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import {
  canRunOnWorker,
  isBackupRunbook,
  isMoveRunbook,
  workerLocationOf,
  type WorkerLocation,
} from '../../../../shared/model/places/worker.ts';
import { Secrets, type Profile } from '../../../../shared/model/profile.ts';
import { secretsOfStores } from '../../../../shared/model/runs/connections.ts';
import type { RpcClient } from '../../../../shared/wire/rpc-client.ts';
import type { AuditLog } from '../../../kit/audit/audit-log.ts';
import { runAudited } from '../../../kit/audit/audited.ts';
import type { Fleet } from '../../../fleet/fleet.ts';
import { appError } from '../../../kit/app-error.ts';
import type { Host } from '../../../kit/host.ts';
import type { MaskFiles } from '../../../kit/settings/mask-files.ts';
import { buildWorkerSetup } from '../setup.ts';
import { handshakeWithWorker } from './greet-worker.ts';
import { sendMasks } from './send-masks.ts';
import type { SshWorkerOptions } from './start-over-ssh.ts';

export interface WorkerClientContext {
  readonly host: Host;
  readonly fleet: Fleet;
  readonly audit: AuditLog;
  readonly masks: MaskFiles;
  readonly operator: () => string;
}

export interface WorkerClientRequest extends SshWorkerOptions {
  readonly profileId: string;
  readonly on: WorkerLocation;
  /** Its end closes the wire, and leaves the worker's runs alone. */
  readonly lifetime: Lifetime;
  readonly signal: AbortSignal;
}

export interface WorkerClient extends RpcClient {
  /** A host or a pod, for messages. */
  readonly place: string;
  /** Throws `bad_request` for a connection that the worker was not given, and `not_found`. */
  requireReachable(profileId: string): void;
}

const RECORDED_CALLS = /^(?:runbooks|runs)\.(start|cancel|pause|continue|answer|resume|undo|stop)$/;
const MAY_MASK = /^(?:runbooks\.|approvals\.|runs\.(?:ways|resume|undo|continue|answer)$)/;

const Request = z.looseObject({
  profileId: z.string().optional(),
  runbookId: z.string().optional(),
  runId: z.string().optional(),
  parameters: z.record(z.string(), z.string()).optional(),
  reason: z.string().optional(),
  secrets: Secrets.optional(),
});

export async function openWorkerClient(
  parts: WorkerClientContext,
  request: WorkerClientRequest,
): Promise<WorkerClient> {
  const { on, lifetime, signal } = request;
  const profile = parts.fleet.profile(request.profileId);
  if (workerLocationOf(profile) !== on) throw appError('bad_request', `worker.needs-${on}`, { name: profile.name });
  const setup = await buildWorkerSetup(parts.host, [profile, ...neighboursOf(profile, parts.fleet)]);
  const started = profile.kubernetes
    ? await (
        await import('./start-as-job.ts')
      ).startKubernetesWorker(profile.kubernetes, profile.id, { dataFolder: parts.host.paths.data, signal })
    : await (await import('./start-over-ssh.ts')).startOverSsh(profile.ssh!, request, lifetime);
  const { wire, place } = started;
  if (lifetime.ended) wire.close();
  lifetime.add(() => wire.close());
  const worker = await handshakeWithWorker(started, setup, signal);

  function requireReachable(profileId: string): void {
    if (setup.profiles.some(({ id }) => id === profileId)) return;
    const other = parts.fleet.profile(profileId).name;
    throw appError('bad_request', 'worker.out-of-reach', { name: profile.name, other });
  }

  const call: RpcClient['call'] = async (name, input, options) => {
    const asked = Request.parse(input);
    const { profileId, runbookId, runId = '', reason = '', secrets } = asked;
    if (runbookId !== undefined && !canRunOnWorker(runbookId) && !isMoveRunbook(runbookId))
      throw appError('bad_request', 'worker.only-backups', { runbookId });
    if (runbookId !== undefined && isBackupRunbook(runbookId) && setup.profiles[0]!.stores.length === 0)
      throw appError('bad_request', 'worker.needs-bucket', { name: profile.name });
    if (secrets && profileId !== undefined) requireReachable(profileId);
    if (MAY_MASK.test(name)) await sendMasks(worker, parts.masks, asked, requireReachable, signal);
    const { sshPassword: _ssh, cloudflareToken: _token, ...ofBoth } = secrets ?? {};
    const needed = name === 'profiles.unlockStores' ? secretsOfStores(ofBoth) : ofBoth;
    // A pod has the passwords of its own connection from the chart's Secret.
    const sent = on === 'kubernetes' && profileId === profile.id ? {} : needed;
    const send = () => worker.call(name, secrets ? { ...input, secrets: sent } : input, options);
    const verb = RECORDED_CALLS.exec(name)?.[1];
    if (verb === undefined) return send();
    // The worker's audit log has the whole run. The console's own says what was asked of which worker.
    const action = { action: `worker.${verb}`, profileId: profile.id, subject: runbookId ?? runId, why: reason };
    return runAudited(parts, { ...action, after: { worker: place } }, send);
  };
  return {
    place,
    requireReachable,
    call,
    watch: worker.watch,
    get closed() {
      return worker.closed;
    },
  };
}

/** The other connections that the same worker reaches, for a drill `into` them or a refresh or a move `from` them. */
function neighboursOf(own: Profile, fleet: Fleet): readonly Profile[] {
  const isBehindSameHost = ({ ssh }: Profile): boolean => ssh?.host === own.ssh?.host && ssh?.port === own.ssh?.port;
  // From the worker's namespace, a name without one would mean other pods.
  const isInSameCluster = ({ kubernetes, redis, mongo }: Profile): boolean =>
    kubernetes?.context === own.kubernetes?.context &&
    kubernetes?.kubeconfig === own.kubernetes?.kubeconfig &&
    [...(redis?.seeds ?? []), ...(mongo?.seeds ?? [])].every((seed) => /\.svc\b|^[\d.]+:|^\[/.test(seed));
  return Object.values(fleet.profiles.get().state.profiles)
    .map(({ profile }) => profile)
    .filter((other) => other.id !== own.id && (own.kubernetes ? isInSameCluster : isBehindSameHost)(other));
}
