// Starts one database server from its file, on an empty folder, signs in, and asks whether it runs with what the file says.

import { readFile, rm } from 'node:fs/promises';
import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { ComparedLine, KitCheck } from '../../../../shared/model/ready/provisioning.ts';
import { inBoth } from '../../../../shared/text.ts';
import { findProgram } from '../../../lab/programs/programs.ts';
import { PATIENCE_MS, until } from '../../../lab/servers/until.ts';
import { toMongoError } from '../../../mongo/errors.ts';
import { byHand, hasSameWords, lineOf } from '../compare/lines.ts';
import { mongodValues } from '../compare/mongod-values.ts';
import { pairsOf, redisLine } from '../compare/redis.ts';
import { foldersOf, type DeploymentLayout, type ProvisionedServer } from '../files/layout.ts';
import { mongodSettings } from '../files/mongod-conf.ts';
import { redisSettings, sentinelOptions } from '../files/redis-conf.ts';
import { kitWords } from '../words.ts';
import { logsOf, mongoClient, passwordOf, redisClient, startFromKit } from './trial.ts';

export type ServerCheckOutcome = Omit<KitCheck, 'file'>;

const NO_REMEDY = byHand(kitWords('hand.file'));

/** Null: it is not on this machine. A check downloads nothing. */
export async function programHere(name: 'redis-server' | 'mongod' | 'nginx') {
  return findProgram(name, { mayFetch: false }).catch((error: unknown) => {
    if (error instanceof AppError && error.code === 'not_found') return null;
    throw error;
  });
}

export async function checkServer(
  layout: DeploymentLayout,
  server: ProvisionedServer,
  signal: AbortSignal,
): Promise<ServerCheckOutcome> {
  const name = server.kind === 'mongod' ? 'mongod' : 'redis-server';
  const found = await programHere(name);
  if (found === null)
    return { program: name, state: 'unchecked', said: kitWords('check.elsewhere', { program: name }) };
  const program = `${name} ${found.version}`;
  const running = await startFromKit(layout, server, found.path).catch((error: unknown) => {
    if (error instanceof AppError) return null;
    throw error;
  });
  if (running === null) {
    const reason = await whyNotStarted(layout, server);
    return { program, state: 'refused', said: kitWords('check.notStarted', { reason }) };
  }
  try {
    const lines = await (server.kind === 'mongod' ? askMongod(layout, server, signal) : askRedis(layout, server));
    const other = lines.filter(({ state }) => state !== 'same').map((line) => `${line.setting} ${line.running ?? '?'}`);
    return other.length === 0
      ? { program, state: 'accepted', said: kitWords('check.settings', { lines: lines.length }) }
      : { program, state: 'refused', said: kitWords('check.otherwise', { settings: other.join(', ') }) };
  } catch (error) {
    signal.throwIfAborted();
    return { program, state: 'refused', said: inBoth(() => (error as Error).message) };
  } finally {
    await running.stop();
    await rm(foldersOf(layout, server).data, { recursive: true, force: true }); // a mongod leaves many megabytes
  }
}

async function whyNotStarted(layout: DeploymentLayout, server: ProvisionedServer): Promise<string> {
  const logs = await Promise.all(logsOf(layout, server).map((file) => readFile(file, 'utf8').catch(() => '')));
  const lines = logs.flatMap((log) => log.trim().split('\n')).filter((line) => line !== '' && !/"s":"[IW]"/.test(line));
  return lines.slice(-3).join(' ').slice(-600);
}

async function askRedis(layout: DeploymentLayout, server: ProvisionedServer): Promise<readonly ComparedLine[]> {
  const client = await redisClient(layout, server);
  try {
    const [wanted, reported] =
      server.kind === 'sentinel'
        ? [sentinelOptions(layout), await client.call('SENTINEL', 'MASTER', layout.answers.master)]
        : [redisSettings(layout, server), await client.call('CONFIG', 'GET', '*')];
    // Newer protocols answer with a map.
    const settings = pairsOf(Array.isArray(reported) ? reported : Object.entries(reported as object).flat());
    return wanted.map((setting) => redisLine(setting, settings, NO_REMEDY));
  } finally {
    client.disconnect();
  }
}

/** It tells its settings only to a user, and takes a user only as a primary: so it becomes a set of its own. */
async function askMongod(
  layout: DeploymentLayout,
  server: ProvisionedServer,
  signal: AbortSignal,
): Promise<readonly ComparedLine[]> {
  const login = { username: 'admin', password: await passwordOf(layout, 'mongo-admin') };
  const stranger = await mongoClient(layout, server);
  try {
    const admin = stranger.db('admin');
    const set = { _id: layout.answers.replicaSet, members: [{ _id: 0, host: formatAddress(server) }] };
    if (layout.answers.mongo === 'replica-set') await admin.command({ replSetInitiate: set });
    await until(async () => (await admin.command({ hello: 1 }))['isWritablePrimary'] === true, {
      what: server.name,
      timeoutMs: PATIENCE_MS,
      signal,
    });
    await admin.command({ createUser: login.username, pwd: login.password, roles: ['root'] });
  } finally {
    await stranger.close();
  }
  const client = await mongoClient(layout, server, login);
  try {
    const valueOf = await mongodValues((command, database = 'admin') =>
      client
        .db(database)
        .command(command)
        .catch((error: unknown) => Promise.reject(toMongoError(error, server.name))),
    );
    return mongodSettings(layout, server).map(({ name, value }) =>
      lineOf(name, value, valueOf(name), { isSame: hasSameWords(value), remedy: NO_REMEDY }),
    );
  } finally {
    await client.close();
  }
}
