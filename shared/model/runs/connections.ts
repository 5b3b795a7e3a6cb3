// The other connections that a run reads or holds. Whoever starts it needs their passwords too.

import { splitCommaList } from '../../name-patterns.ts';
import type { Secrets } from '../profile.ts';

/** Another connection that a runbook file names to a runbook that it calls. */
export interface CalledConnection {
  /** `{name}` stands for the value of a parameter. A list gives one id for each item. */
  readonly id: string;
  /** The step has a condition, so a run may not need the connection. */
  readonly isConditional: boolean;
  /** Unless this is empty once its places are filled, the run reads only the connection's backups. */
  readonly storesOnlyWith?: string;
}

export interface ConnectionOfRun extends Pick<CalledConnection, 'id' | 'isConditional'> {
  /** Its servers must not be connected. */
  readonly isStoresOnly: boolean;
}

interface Described {
  readonly fields: readonly {
    readonly name: string;
    readonly kind: string;
    readonly initial?: string;
    readonly storesOnlyWith?: string;
  }[];
  readonly calledConnections?: readonly CalledConnection[];
}

type Values = Readonly<Record<string, string>>;

/** Their ids still have the places of parameters. */
export function connectionsOfRunbook({ fields, calledConnections = [] }: Described): readonly CalledConnection[] {
  const own = fields.filter(({ kind }) => kind === 'connection');
  return [
    ...own.map(({ name, storesOnlyWith }) => ({
      id: `{${name}}`,
      isConditional: false,
      ...(storesOnlyWith && { storesOnlyWith: `{${storesOnlyWith}}` }),
    })),
    ...calledConnections,
  ];
}

export const fillPlaces = (id: string, { fields }: Described, values: Values): string =>
  id.replaceAll(
    /\{([\w-]+)\}/g,
    (_, name: string) => values[name] || (fields.find((field) => field.name === name)?.initial ?? ''),
  );

export function connectionsOfRun(parameters: Values, runbook: Described | undefined): readonly ConnectionOfRun[] {
  if (runbook === undefined) return [];
  const named = connectionsOfRunbook(runbook).flatMap(({ id, isConditional, storesOnlyWith = '' }) =>
    splitCommaList(fillPlaces(id, runbook, parameters)).map((each) => ({
      id: each,
      isConditional,
      isStoresOnly: fillPlaces(storesOnlyWith, runbook, parameters) !== '',
    })),
  );
  return [...Map.groupBy(named, ({ id }) => id)].map(([id, uses]) => ({
    id,
    isConditional: uses.every(({ isConditional }) => isConditional),
    isStoresOnly: uses.every(({ isStoresOnly }) => isStoresOnly),
  }));
}

/** What opens a connection's stores and backups, and none of its servers. */
export function secretsOfStores({ backupPassphrase, backupKey, stores }: Secrets): Secrets {
  return { ...(backupPassphrase && { backupPassphrase }), ...(backupKey && { backupKey }), ...(stores && { stores }) };
}

/** The run is then confirmed with the name of its own connection and a reason, as if that were production. */
export const changesOtherProduction = (plan: {
  readonly alsoChanges?: readonly { readonly isProduction: boolean }[];
}): boolean => plan.alsoChanges?.some(({ isProduction }) => isProduction) ?? false;
