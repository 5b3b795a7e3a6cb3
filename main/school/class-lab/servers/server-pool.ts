// What a shape stands on: the places of its servers, the relays, and the processes. It knows nothing of Redis or MongoDB.

import { join } from 'node:path';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { ClassLabServerKind } from '../../../../shared/model/school/class-lab.ts';
import { appError } from '../../../kit/app-error.ts';
import { startLabTcpRelays, type LabTcpRelays } from '../network/relays.ts';
import type { LabServer, LabServerLocation } from '../platform.ts';
import { labServerNames, type ClassLabTopology } from '../shapes.ts';
import { RelayedLabServer, type AnyServerHandle } from './lab-server.ts';
import { directPortKey, LAB_SERVER_KINDS, type PortsByServerName } from './ports.ts';

export interface LabServerPoolOptions {
  readonly shape: ClassLabTopology;
  readonly folder: string;
  readonly ports: PortsByServerName;
  /** Its end kills every process. */
  readonly lifetime: Lifetime;
  readonly onSpawn: (pid: number) => void;
}

export interface LabServerPool extends LabServerPoolOptions {
  readonly relays: LabTcpRelays;
  place(name: string): LabServerLocation;
  places(kind: ClassLabServerKind): readonly LabServerLocation[];
  servers(kind?: ClassLabServerKind): readonly LabServer[];
  server(name: string): LabServer;
  /** Runs a program in that place, instead of the one that is there. `start` has to hand `onSpawn` on. */
  run<Handle>(name: string, start: (onSpawn: (handle: AnyServerHandle) => void) => Promise<Handle>): Promise<Handle>;
}

export function createLabServerPool(options: LabServerPoolOptions): LabServerPool {
  const { shape, folder, ports, lifetime } = options;
  const named = LAB_SERVER_KINDS.flatMap((kind) => labServerNames(shape, kind).map((name) => ({ name, kind })));
  const places = named.map(({ name, kind }): LabServerLocation => {
    const port = ports[name]!;
    const where = {
      address: `127.0.0.1:${port}`,
      port,
      directPort: ports[directPortKey(name)]!,
      folder: join(folder, name),
    };
    return { name, kind, ...where };
  });
  const place = (name: string): LabServerLocation => byName(places, name);
  const relays = startLabTcpRelays(lifetime, place);
  const all = places.map((one) => new RelayedLabServer(one, relays));
  const started = (): LabServer[] => all.filter(({ pid }) => pid !== 0);
  lifetime.add(async () => void (await Promise.all(all.map((server) => server.kill()))));
  return {
    ...options,
    relays,
    place,
    places: (kind) => places.filter((one) => one.kind === kind),
    servers: (kind) => started().filter((one) => kind === undefined || one.kind === kind),
    server: (name) => byName(started(), name),
    async run(name, start) {
      const server = byName(all, name);
      await server.kill();
      await server.open();
      return start((handle) => {
        server.adopt(handle);
        options.onSpawn(handle.pid);
        if (lifetime.ended) void handle.kill();
      });
    },
  };
}

function byName<One extends LabServerLocation>(all: readonly One[], name: string): One {
  const found = all.find((one) => one.name === name);
  if (found) return found;
  throw appError('not_found', 'class-lab.no-server', { name, names: all.map((one) => one.name).join(', ') });
}

/** As `Promise.all`, but a failure is told only when all have ended: nothing starts behind the back of who cleans up. */
export async function allSettledOrThrow<T>(works: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(works);
  return Promise.all(works);
}
