// What people have said about the keys and collections of each connection, in caches.json.

import { join } from 'node:path';
import { z } from 'zod';
import { KeyFamilyNames } from '../../shared/contract/redis/cache-advice.ts';
import type { DataMark } from '../../shared/model/apps/inventory.ts';
import type { SettingsStoreOptions } from '../kit/settings/settings-store.ts';
import { createJsonFileStore } from '../kit/settings/stored-file.ts';
import { DataMarkSchema } from '../../shared/contract/applications.ts';

/** `connections` has the key families that are caches, which is all that 0.3.0 reads. `marks` has the rest, and is absent without any. */
const MarksFile = z.strictObject({
  version: z.literal(1),
  connections: z.record(z.string(), KeyFamilyNames),
  marks: z.record(z.string(), z.array(DataMarkSchema)).optional(),
});
type MarksFile = z.infer<typeof MarksFile>;

export interface DataMarks {
  /** The narrowest first, so that a mark can make an exception from a wider one. */
  of(profileId: string): Promise<readonly DataMark[]>;
  /** Takes these members out of all earlier marks. Without a purpose they are left to what Marsad proposes. */
  set(profileId: string, mark: Omit<DataMark, 'purpose'>, purpose: DataMark['purpose'] | null): Promise<unknown>;
}

export function createDataMarks({ folder, lifetime, report }: SettingsStoreOptions): DataMarks {
  const file = createJsonFileStore<MarksFile>({
    path: join(folder, 'caches.json'),
    schema: MarksFile,
    initial: { version: 1, connections: {} },
    report,
  });
  lifetime.add(file.idle);
  const shortest = ({ members }: DataMark): number => Math.min(...members.map(({ length }) => length));
  return {
    of: async (profileId) => marksIn(await file.read(), profileId).toSorted((a, b) => shortest(b) - shortest(a)),
    set: (profileId, mark, purpose) =>
      file.change((stored) => {
        const others = marksIn(stored, profileId).flatMap((other) => {
          if (other.system !== mark.system || other.database !== mark.database) return [other];
          const members = other.members.filter((member) => !mark.members.includes(member));
          return members.length === 0 ? [] : [{ ...other, members }];
        });
        return withMarks(stored, profileId, purpose === null ? others : [...others, { ...mark, purpose }]);
      }),
  };
}

function marksIn({ connections, marks }: MarksFile, profileId: string): readonly DataMark[] {
  const caches = (connections[profileId] ?? []).map(({ database, pattern }): DataMark => ({
    system: 'redis',
    database,
    members: [pattern],
    purpose: 'cache',
  }));
  return [...caches, ...(marks?.[profileId] ?? [])];
}

function withMarks(stored: MarksFile, profileId: string, all: readonly DataMark[]): MarksFile {
  const isFamily = ({ system, purpose, members }: DataMark): boolean =>
    system === 'redis' && purpose === 'cache' && members.length === 1;
  const caches = all.filter(isFamily).map(({ database, members }) => ({ database, pattern: members[0]! }));
  const rest = all.filter((mark) => !isFamily(mark)).map((mark) => ({ ...mark, members: [...mark.members] }));
  const marks = Object.entries({ ...stored.marks, [profileId]: rest }).filter(([, own]) => own.length > 0);
  return {
    version: 1,
    connections: { ...stored.connections, [profileId]: caches },
    ...(marks.length > 0 && { marks: Object.fromEntries(marks) }),
  };
}
