// Compares the clients after a run with those before it, and says which application has not come back. Pure.

import { wordingsOf, type Wording } from '../../../../shared/text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const words = wordingsOf(en, ar);

export interface SeenClient {
  readonly application: string;
  readonly label: string;
  /** It differs once the client has reconnected, or its server has another role. Null where connections are not told apart. */
  readonly connection: string | null;
  readonly isOnReplica?: boolean;
  /** By its last command, or by what it holds open. */
  readonly does: 'pops' | 'polls' | 'subscribes' | 'watches' | 'works' | 'idles';
  /** It holds a blocking read, a subscription or a change stream, so it is no script that ends by itself. */
  readonly isWaiting: boolean;
}

export interface ClientReading {
  readonly clients: readonly SeenClient[];
  /** Every server has listed its clients. */
  readonly isWhole: boolean;
  /** Between two of its commands, MongoDB does not tell whose a change stream is. */
  readonly hasUnownedStream?: boolean;
}

export interface Absence {
  readonly kind: 'gone' | 'idle' | 'replica' | 'fewer' | 'pops' | 'polls' | 'subscribes' | 'watches';
  readonly label: string;
  /** False where a script that has ended, a long job or a server without an answer would explain it too. */
  readonly isCertain: boolean;
}

/** `after`: the readings since the run's last step. An application may show its work in any of them. */
export function findAbsences(before: ClientReading, after: readonly ClientReading[]): readonly Absence[] {
  const isWhole = after.at(-1)!.isWhole;
  const since = after.map(({ clients }) => Map.groupBy(clients, ({ application }) => application));
  return [...Map.groupBy(before.clients, ({ application }) => application)].flatMap(([application, own]): Absence[] => {
    const { label } = own[0]!;
    const readings = since.map((each) => each.get(application) ?? []);
    const now = readings.flat();
    if (now.length === 0) {
      const kind = own.every(({ does }) => does === 'idles') ? 'idle' : 'gone';
      return [{ kind, label, isCertain: isWhole && own.some(({ isWaiting }) => isWaiting) }];
    }
    // It has a fixed address. Its last command need not show that it writes or takes jobs.
    if (
      own.some(({ isOnReplica, does }) => !isOnReplica && does !== 'idles') &&
      now.every(({ isOnReplica }) => isOnReplica)
    )
      return [
        {
          kind: 'replica',
          label,
          isCertain: isWhole && own.some(({ isWaiting, does }) => isWaiting && does === 'pops'),
        },
      ];
    return (['pops', 'polls', 'subscribes', 'watches'] as const).flatMap((work): Absence[] => {
      const did = own.filter(({ does }) => does === work);
      if (did.length === 0 || (work === 'watches' && after.some(({ hasUnownedStream }) => hasUnownedStream))) return [];
      // A connection that the run has left alone may be busy with a job.
      const kept = new Set(did.flatMap(({ connection }) => connection ?? []));
      const doing = now.filter(({ does, connection }) => does === work || kept.has(connection!));
      const count = new Set(doing.map(({ connection }) => connection)).size;
      if (count > 0) return work === 'pops' && count < did.length ? [{ kind: 'fewer', label, isCertain: false }] : [];
      return [{ kind: work, label, isCertain: isWhole && did.some(({ isWaiting }) => isWaiting) }];
    });
  });
}

const labelsOf = (absences: readonly Absence[]): string => [...new Set(absences.map(({ label }) => label))].join('; ');

export const waitingWords = (absences: readonly Absence[]): Wording => words('waiting', { who: labelsOf(absences) });

/** One sentence for each kind. */
export function describeAbsences(absences: readonly Absence[]): readonly Wording[] {
  return [...Map.groupBy(absences, ({ kind }) => kind)].map(([kind, own]) => words(kind, { who: labelsOf(own) }));
}

export const unreadClientsWords = (): Wording => words('unread');
