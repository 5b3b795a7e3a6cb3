// How the nodes of a Redis are set up: their settings and their ACL users, compared. A secret is compared, and never sent.

import { defineRpcCall, ProfileIdInput } from '../define.ts';
import type { MultiServerList } from './insight.ts';

/** Nodes that have the same value, and will all have the same after a restart. */
export interface RedisConfigValueGroup {
  /** Null: a secret that is not sent. */
  readonly value: string | null;
  /** Of a secret: equal ones have equal numbers. */
  readonly secret: number | null;
  /** Whether the configuration file says the same; null: that is not known. */
  readonly isSaved: boolean | null;
  /** What it says instead; null for a secret, too. */
  readonly saved: string | null;
  /** `host:port` */
  readonly servers: readonly string[];
}

export interface RedisConfigRow {
  /** As the servers call it. */
  readonly name: string;
  /** `fixed`: read once when a server starts, so redis.restart-nodes sets it. `secret`: no runbook sets it. `common`: redis.configure sets it everywhere. */
  readonly kind: 'common' | 'fixed' | 'secret';
  readonly differs: boolean;
  /** The most frequent first. */
  readonly values: readonly RedisConfigValueGroup[];
}

/** `none`: it runs without one. `elsewhere`: it is on another machine. */
export interface UnavailableConfigFile {
  readonly server: string;
  readonly why: 'none' | 'elsewhere' | 'unreadable';
}

export interface RedisConfigList extends MultiServerList<RedisConfigRow> {
  /** Nodes whose configuration file is not known, so that nobody can say how they will run after a restart. */
  readonly unknownFiles: readonly UnavailableConfigFile[];
}

/** A user as some nodes have it. */
export interface AclUserVariant {
  readonly servers: readonly string[];
  readonly isOn: boolean;
  /** In one normal form, without passwords. */
  readonly rules: string;
  /** Which ones, numbered through all nodes: equal passwords have equal numbers. Null: none is asked for. */
  readonly passwords: readonly number[] | null;
}

export interface AclUserRow {
  readonly name: string;
  /** The most frequent first. */
  readonly versions: readonly AclUserVariant[];
  /** Nodes without this user. */
  readonly missingOn: readonly string[];
  /** `replication`: by it nodes copy from each other. `marsad`: this connection signs in with it. */
  readonly usedBy: readonly ('replication' | 'marsad')[];
}

export interface AclUserList extends MultiServerList<AclUserRow> {
  /** Nodes that some other would refuse: they stop copying with the next failover, or the next break in the line. */
  readonly refused: readonly string[];
}

export const redisSettingsContract = {
  'redis.settings': defineRpcCall<RedisConfigList>()('read', ProfileIdInput),
  'redis.users': defineRpcCall<AclUserList>()('read', ProfileIdInput),
};
