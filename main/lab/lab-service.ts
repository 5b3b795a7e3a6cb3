// The running lab as the rest of the engine sees it: looked up in its folder once a second, because any console on this
// machine may start or stop it.

import type { Clock } from '../../shared/clock.ts';
import type { LabState } from '../../shared/contract/app.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import type { Lifetime } from '../../shared/lifetime.ts';
import type { LabProfileSource } from '../fleet/profiles/lab-profile.ts';
import type { HostPaths } from '../kit/host.ts';
import type { ProfileStore } from '../kit/settings/profile-store.ts';
import {
  labProfilesOf,
  labSecretsOf,
  labStatus,
  setLabLoad,
  addNewLabServers,
  addSecureLabServers,
  startLabSentinel,
  startLab,
  restartLabServer,
} from './lab.ts';
import { forgetMovesOfEndedLabs } from './ended-moves.ts';
import { createLiveState, type Live } from '../kit/live.ts';

const LOOK_EVERY_MS = 1000;

export interface LabServiceOptions {
  readonly paths: HostPaths;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  readonly report: (error: unknown) => void;
  /** The user's own connections. */
  readonly profiles: Pick<ProfileStore, 'get'>;
}

/** The running lab, if there is one. */
export interface LabService {
  readonly state: Live<LabState>;
  start(): Promise<void>;
  startServer(port: number): Promise<void>;
  /** Throws `not_found` where no lab runs. */
  setLoad(load: 'on' | 'off'): Promise<void>;
  /** The same. Resolves when its Sentinels know each other. */
  startSentinel(): Promise<void>;
  /** The same for servers that ask for a login. */
  startSecure(): Promise<void>;
  /** The same for empty servers, to which the shop can be moved. */
  startNew(): Promise<void>;
}

export async function createLabService({
  paths,
  clock,
  lifetime,
  report,
  profiles: stored,
}: LabServiceOptions): Promise<LabService & LabProfileSource> {
  const forgetMoves = () => forgetMovesOfEndedLabs(paths, (id) => stored.get(id) !== undefined, report).catch(report);
  await forgetMoves();
  let [profiles, secrets] = await Promise.all([labProfilesOf(paths), labSecretsOf(paths)]);
  const state = createLiveState<LabState>({ lab: await labStatus(paths) }, []);
  const listeners = new Set<() => void>();

  async function look(): Promise<void> {
    const [status, found, known] = await Promise.all([labStatus(paths), labProfilesOf(paths), labSecretsOf(paths)]);
    [profiles, secrets] = [found, known];
    const before = state.get().rev;
    state.update(() => ({ lab: status }));
    if (state.get().rev === before) return;
    for (const listener of listeners) listener();
    await forgetMoves();
  }

  const ended = new AbortController();
  async function watch(): Promise<void> {
    while (!ended.signal.aborted) {
      await clock.sleep(LOOK_EVERY_MS, ended.signal).catch(discardAs('wait-ended')); // only the end rejects it
      if (!ended.signal.aborted) await look().catch(report);
    }
  }
  const watching = watch();
  lifetime.add(() => {
    ended.abort();
    return watching;
  });

  return {
    state,
    profiles: () => profiles,
    secrets: () => secrets,
    onChange(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    async start() {
      const lab = await startLab({ paths, signal: ended.signal });
      lifetime.add(lab.leave);
      await look();
    },
    startServer: (port) => restartLabServer(paths, port).then(look),
    startNew: () => addNewLabServers(paths).then(look),
    async startSecure() {
      await addSecureLabServers(paths);
      await look();
    },
    async startSentinel() {
      await startLabSentinel(paths);
      await look();
    },
    async setLoad(load) {
      await setLabLoad(paths, load);
      await look();
    },
  };
}
