// What the user of the proof does: adds a connection on the command line, and opens it in a console.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { KubernetesTarget } from '../../../shared/model/places/kubernetes.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { startConsole, type TestConsole } from '../../fixtures/console.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { runMarsad, type Result } from '../../fixtures/processes/command-runner.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { Rig } from './rig.ts';

/** The Role of docs/kubernetes.md, without the Services that only Deployments need. */
export const rulesFor = (...secrets: string[]) => [
  { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
  { apiGroups: [''], resources: ['pods/portforward'], verbs: ['get', 'create'] },
  { apiGroups: [''], resources: ['secrets'], resourceNames: secrets, verbs: ['get'] },
];

/** What docs/restarts.md adds. */
export const RESTART_RULES = [
  { apiGroups: [''], resources: ['pods/eviction'], verbs: ['create'] },
  { apiGroups: ['apps'], resources: ['statefulsets'], verbs: ['get'] },
];

export function marsad({ folder }: Rig, { kubeconfig }: KubernetesTarget, ...args: string[]): Promise<Result> {
  const home = join(folder, 'user');
  return runMarsad(args, { env: { ...environmentOf(home, join(home, 'lab')), KUBECONFIG: kubeconfig } });
}

export interface OpenConsole extends TestConsole {
  readonly profile: Partial<Profile>;
  /** Waits until the board shows that. */
  shows(what: string, holds: (state: FleetState) => boolean): Promise<FleetState>;
}

export async function addAndOpen(rig: Rig, place: KubernetesTarget, ...words: string[]): Promise<OpenConsole> {
  const options = ['--namespace', place.namespace, '--use-secrets', '--environment', 'staging'];
  // The board is the test: that of `connections add` runs out of time on a busy machine.
  const { code, stderr } = await marsad(rig, place, 'connections', 'add', 'Shop', ...words, ...options, '--untested');
  assert.equal(code, 0, stderr);
  assert.equal((await marsad(rig, place, 'connections', 'restarts', '--profile', 'shop', '--pods')).code, 0);
  const stored = await readFile(join(rig.folder, 'user/config/marsad/profiles.json'), 'utf8');
  const { redis, mongo, kubernetes, restarts } = (JSON.parse(stored) as { profiles: Profile[] }).profiles[0]!;
  const profile = {
    ...(redis && { redis }),
    ...(mongo && { mongo }),
    restarts,
    kubernetes: { ...kubernetes!, kubeconfig: place.kubeconfig },
  };
  const opened = await startConsole({ lifetime: rig.lifetime, folder: join(rig.folder, 'console'), profile });
  let board: FleetState | undefined;
  rig.lifetime.add(
    opened.app.watch(
      'fleet.watch',
      { profileId: opened.profileId },
      { onState: (state) => (board = state), onEnd: () => undefined },
    ),
  );
  const look = (holds: (state: FleetState) => boolean): FleetState => {
    if (board && holds(board)) return board;
    const rows = [...Object.values(board?.redisNodes ?? {}), ...Object.values(board?.mongoMembers ?? {})];
    throw new Error(
      JSON.stringify([
        board?.trouble,
        rows.map(({ host, presence }) => [host, presence]),
        Object.keys(board?.problems ?? {}),
      ]),
    );
  };
  return { ...opened, profile, shows: (what, holds) => waitFor(() => look(holds), { what, intervalMs: 250 }) };
}

export const live = <Row extends { readonly presence: string }>(rows: Readonly<Record<string, Row>>): Row[] =>
  Object.values(rows).filter(({ presence }) => presence === 'live');
