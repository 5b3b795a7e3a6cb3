// How the nodes of a Redis are set up, compared: a line for each value that a setting has, and for each version that a user has. Secrets and
// passwords are numbers: equal ones are equal.

import type {
  RedisConfigList,
  RedisConfigRow,
  RedisConfigValueGroup,
  UnavailableConfigFile,
  AclUserList,
  AclUserRow,
  AclUserVariant,
} from '../../contract/redis/settings.ts';
import type { Text } from '../../text.ts';
import { viewText, type NamedColumn, type CellDisplayValue } from '../view.ts';

const isUnsaved = ({ values }: RedisConfigRow): boolean => values.some(({ isSaved }) => isSaved === false);

/** True for what a DBA should know of: another value elsewhere, or after a restart. */
export function hasConfigDrift(row: RedisConfigRow): boolean {
  return row.differs || isUnsaved(row);
}

/** Of nodes that did not answer nothing is said, so not that all are the same either. */
export function redisConfigSummary({ rows, unread, nodes, unknownFiles }: RedisConfigList): readonly Text[] {
  if (unread.length === nodes) return [];
  const differing = rows.filter(({ differs }) => differs).length;
  const unsaved = rows.filter(isUnsaved).length;
  const unknownAs = (reason: UnavailableConfigFile['why']): number =>
    unknownFiles.filter(({ why }) => why === reason).length;
  return [
    ...(differing > 0 ? [viewText('settings.differ', { count: differing })] : []),
    ...(differing === 0 && unread.length === 0 ? [viewText('settings.same')] : []),
    ...(unsaved === 0 ? [] : [viewText('settings.unsaved', { count: unsaved })]),
    ...(['none', 'elsewhere', 'unreadable'] as const)
      .filter((why) => unknownAs(why) > 0)
      .map((why) => viewText(`settings.file.${why}`, { nodes: unknownAs(why) })),
  ];
}

export interface RedisConfigTableLine extends RedisConfigValueGroup {
  readonly id: string;
  readonly row: RedisConfigRow;
}

export function redisConfigTableLines(rows: readonly RedisConfigRow[]): readonly RedisConfigTableLine[] {
  return rows.flatMap((row) => row.values.map((value, index) => ({ ...value, id: `${row.name} ${index}`, row })));
}

export const REDIS_CONFIG_COLUMNS: readonly NamedColumn<RedisConfigTableLine>[] = [
  { id: 'name', title: 'settings.name', value: ({ row }) => row.name },
  {
    id: 'value',
    title: 'settings.value',
    value: ({ value, secret }) => (value === null ? viewText('settings.secret', { number: secret! }) : seen(value)),
  },
  { id: 'servers', title: 'settings.nodes', value: ({ servers, row }) => whereIs(servers, row.values.length === 1) },
  {
    id: 'saved',
    title: 'settings.saved',
    value: ({ isSaved, saved }) => {
      if (isSaved === null) return viewText('settings.saved.unknown');
      if (isSaved) return viewText('settings.saved.same');
      return saved === null ? viewText('settings.saved.otherSecret') : seen(saved);
    },
    tone: ({ isSaved }) => (isSaved === false ? undefined : 'muted'),
  },
];

/** An empty value would not be seen. */
const seen = (value: string): string => (value === '' ? '""' : value);

/** Names of more servers than these cannot be read at a glance. */
const FEW = 3;

function whereIs(servers: readonly string[], isEverywhere: boolean): CellDisplayValue {
  if (isEverywhere) return viewText('settings.everywhere');
  return servers.length > FEW ? viewText('settings.onMany', { nodes: servers.length }) : servers;
}

export function isAclUserInconsistent({ versions, missingOn }: AclUserRow): boolean {
  return versions.length > 1 || missingOn.length > 0;
}

export function aclUsersSummary({ rows, unread, nodes, refused }: AclUserList): readonly Text[] {
  if (unread.length === nodes) return [];
  const count = rows.filter(isAclUserInconsistent).length;
  return [
    ...(count > 0 ? [viewText('users.differ', { count })] : []),
    ...(count === 0 && unread.length === 0 ? [viewText('users.same')] : []),
    ...(refused.length > 0 ? [viewText('users.refused', { servers: refused.join(', ') })] : []),
  ];
}

export interface AclUserTableLine {
  readonly id: string;
  readonly user: AclUserRow;
  readonly servers: readonly string[];
  /** Null: these nodes have no such user. */
  readonly version: AclUserVariant | null;
  readonly isFirst: boolean;
}

export function aclUserTableLines(rows: readonly AclUserRow[]): readonly AclUserTableLine[] {
  return rows.flatMap((user) => {
    const versions = [
      ...user.versions.map((version) => ({ version, servers: version.servers })),
      ...(user.missingOn.length > 0 ? [{ version: null, servers: user.missingOn }] : []),
    ];
    return versions.map((each, index) => ({ ...each, user, id: `${user.name} ${index}`, isFirst: index === 0 }));
  });
}

export const ACL_USER_COLUMNS: readonly NamedColumn<AclUserTableLine>[] = [
  { id: 'name', title: 'users.name', value: ({ user }) => user.name },
  {
    id: 'rules',
    title: 'users.rules',
    value: ({ version }) => {
      if (version === null) return viewText('users.missing');
      const rules = version.rules === '' ? viewText('users.noRules') : version.rules;
      return version.isOn ? rules : [viewText('users.off'), rules];
    },
    tone: ({ isFirst }) => (isFirst ? undefined : 'attention'),
  },
  { id: 'passwords', title: 'users.passwords', value: ({ version }) => version && passwordsOf(version) },
  {
    id: 'servers',
    title: 'settings.nodes',
    value: ({ servers, user }) => whereIs(servers, !isAclUserInconsistent(user)),
  },
  {
    id: 'usedBy',
    title: 'users.use',
    value: ({ user }) => (user.usedBy.length === 0 ? null : user.usedBy.map((use) => viewText(`users.use.${use}`))),
  },
];

function passwordsOf({ passwords }: AclUserVariant): CellDisplayValue {
  if (passwords === null) return viewText('users.anyPassword');
  return passwords.length === 0
    ? viewText('users.noPassword')
    : passwords.map((number) => viewText('users.password', { number }));
}
