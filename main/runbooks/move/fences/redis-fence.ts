// Fences Redis by taking the writing commands from every ACL user, on every node. A disabled user `marsad-fenced.<name>` keeps the rules that each
// had, so any console, or a person with redis-cli, can give them back. Marsad writes as `marsad-move`, a copy of its own user, so the
// applications may share its login.

import { AppError } from '../../../../shared/errors.ts';
import { MOVE_USER } from '../../../../shared/model/move.ts';
import { aclAllowsCommand, normaliseAclRules } from '../../../servers/redis/acl/acl-rules.ts';
import { aclSetUserCommand, parseAclList, type AclUser } from '../../../servers/redis/acl/acl-user.ts';
import { hasMoveFence, isUserOfMove, keeperName, unfencedUsers } from '../../../servers/redis/acl/fenced-users.ts';
import type { AclUsers } from '../../../servers/redis/acl/user-differences.ts';
import { parseCommandInfo } from '../../../servers/redis/guard.ts';
import { readRedisWithRetry } from '../../../servers/redis/reading/read-with-retry.ts';
import type { RedisAccess, RedisCommand } from '../../../servers/redis/redis-access.ts';
import { parseReplicationSourceState } from '../../../servers/redis/replication/server-state.ts';
import { parseClientList, type ListedClient } from '../../../servers/redis/traffic/client-list.ts';
import { isMarsadClientName } from '../../../servers/redis/wire/work-mark.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { isOfServers, readNodeAclStates, saveAclNode, type NodeAclState } from '../../redis/acl-user/acl-nodes.ts';
import type { Closing, Fence, FenceState } from './fence.ts';

const JUST_RESTARTED_MS = 60_000;

const mayWrite = ({ rules }: AclUser): boolean => ['set', 'del'].some((command) => aclAllowsCommand(rules, command));

export function fenceStateOf(nodes: readonly AclUsers[]): FenceState {
  const isClosed = (users: AclUsers): boolean =>
    [...unfencedUsers(users).keys()].every((name) => users.has(keeperName(name)) && !mayWrite(users.get(name)!));
  if (nodes.every(isClosed)) return 'closed';
  const isLifted = (users: AclUsers): boolean =>
    [...users.values()].some((user) => users.has(keeperName(user.name)) && mayWrite(user));
  if (nodes.some(isLifted)) return 'lifted';
  return nodes.some(hasMoveFence) ? 'partly' : 'open';
}

/** Slots may still migrate. Before Redis 7.4 the commands of modules are in no category, so `denied` names each. */
function withoutWrites(user: AclUser, denied: readonly string[]): AclUser {
  const removed = ['-@write', ...denied.map((name) => `-${name}`)];
  const selectors = user.words.map((word) =>
    word.startsWith('(') ? `${word.slice(0, -1)} ${removed.join(' ')})` : word,
  );
  const ownRules = normaliseAclRules(user.words.filter((word) => !word.startsWith('(')));
  const migration = aclAllowsCommand(ownRules, 'migrate') ? ['+migrate', '+restore-asking'] : [];
  return { ...user, words: [...selectors, ...removed, ...migration] };
}

async function readModuleWrites(redis: RedisAccess, node: string): Promise<readonly string[]> {
  const [modules] = await redis.pipeline(node, [['MODULE', 'LIST']]);
  const commands = Array.isArray(modules) && modules.length === 0 ? [] : await redis.commandBuffer(node, ['COMMAND']);
  return (Array.isArray(commands) ? commands : []).flatMap((entry) => {
    const info = parseCommandInfo(entry);
    return info?.flags.has('write') && !info.categories.has('@write') ? String((entry as Buffer[])[0]) : [];
  });
}

async function send(redis: RedisAccess, node: string, commands: readonly RedisCommand[], timeoutMs?: number) {
  const replies = commands.length === 0 ? [] : await redis.pipeline(node, commands, timeoutMs ? { timeoutMs } : {});
  const error = replies.find((reply) => reply instanceof Error);
  if (error) throw error;
  return replies;
}

/** Throws the first error only when every node has answered, so that nothing is under way afterwards. */
async function onEach<Node>(nodes: readonly Node[], work: (node: Node) => Promise<unknown>): Promise<void> {
  for (const result of await Promise.allSettled(nodes.map(work))) if (result.status === 'rejected') throw result.reason;
}

const killCommands = (clients: readonly ListedClient[]): readonly RedisCommand[] =>
  clients
    .filter((client) => !isOfServers(client) && !isMarsadClientName(client.name))
    .map(({ id }) => ['CLIENT', 'KILL', 'ID', id]);

export class RedisFence implements Fence {
  readonly #context: RunbookContext;
  readonly #redis: RedisAccess;
  #nodes: readonly NodeAclState[] = [];

  constructor(context: RunbookContext) {
    [this.#context, this.#redis] = [context, context.redis!];
  }

  /** A context remembers its readings, so each gets a new one. */
  async #readNodes(): Promise<readonly NodeAclState[]> {
    return (this.#nodes = await readNodeAclStates({ ...this.#context }));
  }

  async #liveNodes() {
    return Object.values((await readRedisWithRetry(this.#redis)).nodes).filter(({ presence }) => presence === 'live');
  }

  async read(): Promise<FenceState> {
    const lists = (await this.#liveNodes()).map(({ id }) => this.#redis.command(id, ['ACL', 'LIST']));
    return fenceStateOf((await Promise.all(lists)).map(parseAclList));
  }

  /** `added` are created on the nodes that lack them, already fenced. */
  async prepareToClose(added: readonly AclUser[] = []): Promise<Closing> {
    const redis = this.#redis;
    const preparing = (await this.#readNodes()).map(async ({ id, users, marsad }) => {
      const all = [...new Map([...added.map((user) => [user.name, user] as const), ...unfencedUsers(users)]).values()];
      const denied = await readModuleWrites(redis, id);
      const keepers = all.map((user) => ({
        ...user,
        name: keeperName(user.name),
        isOn: false,
        isOpen: false,
        passwords: [],
      }));
      const own = { ...all.find(({ name }) => name === marsad)!, name: MOVE_USER };
      return {
        id,
        commands: [...keepers, own, ...all.map((user) => withoutWrites(user, denied))].map(aclSetUserCommand),
      };
    });
    const nodes = await Promise.all(preparing);
    return (withinMs) =>
      onEach(nodes, async ({ id, commands }) => {
        const replies = await send(redis, id, [...commands, ['CLIENT', 'LIST']], withinMs);
        // A worker that is blocked has passed the check of its rights, and would take the first job that is copied here.
        await send(
          redis,
          id,
          killCommands(parseClientList(replies.at(-1)).filter(({ flags }) => flags.includes('b'))),
          withinMs,
        );
      });
  }

  async prepareToOpen(): Promise<() => Promise<void>> {
    const nodes = (await this.#readNodes()).map(({ id, users }) => {
      const restored = [...unfencedUsers(users).values()].filter(({ name }) => users.has(keeperName(name)));
      const own = [...users.keys()].filter(isUserOfMove);
      return {
        id,
        restoring: restored.map(aclSetUserCommand),
        deleting: own.length > 0 ? [['ACL', 'DELUSER', ...own]] : [],
      };
    });
    return () =>
      onEach(nodes, async ({ id, restoring, deleting }) => {
        await send(this.#redis, id, restoring);
        await send(this.#redis, id, deleting);
      });
  }

  async persist(): Promise<readonly string[]> {
    const nodes = this.#nodes.length > 0 ? this.#nodes : await this.#readNodes();
    const saving = nodes.map(async (node) => {
      try {
        await saveAclNode(this.#context, node);
        return node.keeps === 'nowhere' ? [node.label] : [];
      } catch (error) {
        if (error instanceof AppError) return [node.label];
        throw error;
      }
    });
    return (await Promise.all(saving)).flat();
  }

  /** An application that finds its server by a name looks that up again only when it connects. */
  async disconnectApplications(): Promise<void> {
    await onEach(await this.#liveNodes(), async ({ id }) =>
      send(this.#redis, id, killCommands(parseClientList(await this.#redis.command(id, ['CLIENT', 'LIST'])))),
    );
  }

  /** For a fence that stays after its move. */
  async removeMoveUser(): Promise<void> {
    await onEach(await this.#readNodes(), ({ id }) => send(this.#redis, id, [['ACL', 'DELUSER', MOVE_USER]]));
  }

  /** A node that keeps its users in no file loses the fence when it restarts. */
  async hasJustRestarted(): Promise<boolean> {
    const infos = (await this.#liveNodes()).map(({ id }) => this.#redis.command(id, ['INFO', 'server']));
    return (await Promise.all(infos)).every(
      (info) => parseReplicationSourceState(String(info)).upMs < JUST_RESTARTED_MS,
    );
  }
}
