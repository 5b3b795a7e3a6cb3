// Who may sign in at MongoDB, in words.
// Also the passwords that lie open on a machine.

import type { MongoUserList, MongoUserRow, MongoUserPrivilege } from '../../contract/mongo/users.ts';
import type { Text } from '../../text.ts';
import { viewText, type NamedColumn } from '../view.ts';
import type { ExposedSecret, ExposedSecrets } from '../../contract/exposed-secrets.ts';

function powerText({ kind, databases }: MongoUserPrivilege): Text {
  if (kind === 'everything' || kind === 'backup' || kind === 'watch' || kind === 'cluster')
    return viewText(`mongo.power.${kind}`);
  return databases === null
    ? viewText(`mongo.power.${kind}.all`)
    : viewText(`mongo.power.${kind}`, { databases: databases.join(', ') });
}

export const MONGO_USER_COLUMNS: readonly NamedColumn<MongoUserRow>[] = [
  { id: 'name', title: 'mongo.user' },
  { id: 'database', title: 'mongo.signsInAt' },
  { id: 'roles', title: 'mongo.roles', value: ({ roles }) => roles.join(', ') || null },
  { id: 'powers', title: 'mongo.powers', value: ({ powers }) => powers.map(powerText) },
  { id: 'connections', title: 'connections', as: 'number' },
  { id: 'applications', title: 'mongo.application', value: ({ applications }) => applications.join(', ') || null },
  { id: 'lastSeenMs', title: 'mongo.lastSignIn', as: 'when' },
  {
    id: 'finding',
    title: 'mongo.finding',
    value: ({ finding, isOwn }) =>
      finding === null ? (isOwn ? viewText('mongo.ownUser') : null) : viewText(`mongo.userFinding.${finding}`),
    tone: ({ finding }) => (finding === 'admin-application' ? 'attention' : finding === null ? undefined : 'muted'),
  },
];

export function mongoUsersSummary({ isOpen, sinceMs, reachesFar }: MongoUserList): readonly Text[] {
  return [
    ...(isOpen === true ? [viewText('mongo.openToAll')] : []),
    ...(sinceMs === null ? [] : [viewText('mongo.signInsSince', { sinceMs })]),
    ...(reachesFar || isOpen === true ? [] : [viewText('mongo.signInsShort')]),
  ];
}

// Passwords that lie open on a machine, and how each kind is put away.

export const EXPOSED_SECRET_COLUMNS: readonly NamedColumn<ExposedSecret>[] = [
  { id: 'kind', title: 'exposed.kind', value: ({ kind }) => viewText(`exposed.kind.${kind}`) },
  { id: 'where', title: 'exposed.where' },
  { id: 'what', title: 'exposed.what' },
];

export function exposedSecretsSummary({ found, looked }: ExposedSecrets): Text {
  const { processes, files, containers } = looked;
  const none = containers === null ? 'exposed.noneUnasked' : 'exposed.none';
  return viewText(found.length === 0 ? none : 'exposed.some', {
    found: found.length,
    processes,
    files,
    containers: containers ?? 0,
  });
}

/** One for each kind that was found. */
export function exposedSecretRemedies({ found }: ExposedSecrets): readonly Text[] {
  return [...new Set(found.map(({ kind }) => kind))].map((kind) => viewText(`exposed.wayOut.${kind}`));
}
