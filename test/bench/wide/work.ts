// What is timed. It comes from the registries, so a new command or runbook is timed too. The tables here only add the words that some need.

import type { Command } from 'commander';
import { createProgram } from '../../../main/cli/program.ts';
import { viewCommands } from '../../../main/terminal/view-command.ts';
import { builtInRunbooks } from '../../fixtures/processes/built-in-runbooks.ts';
import type { Deployment } from './deployment.ts';

/** These work on a lab, a class or a web site, or change something. */
const LEFT_OUT =
  /^(?:class|class-lab|course|exam|certificate|school|load|shop|apps|cdn|vitals|team \w+|backups continuous (?:on|off|unit))\b/;

/** The arguments of each timing. The commands that are no views, and only read, are here too. */
const ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(
    ['runbooks', 'runs list', 'schedule list', 'incident list', 'audit', 'report', 'logs'].map((name) => [name, ['']]),
  ),
  'backups history': ['--collection shop.orders --id 7'],
  'backups deleted': ['--collection shop.orders'],
  key: ['big:hash', 'big:list', 'big:zset', 'big:stream'],
  scan: ['aart:*', 'nothing:*'],
  value: ['big:hash field7'],
  consumers: ['big:stream'],
  'redis-command': ["'HLEN big:hash'", "'HGETALL big:hash'", "'XRANGE big:stream - +'"],
  'redis-monitor': ['--seconds 1'],
  'redis-subscribe': ['news --seconds 1'],
  fields: ['shop.orders', 'shop.blobs'],
  documents: ['shop.orders', 'shop.blobs'],
  aggregate: ["shop.blobs '[{$match: {}}]' --stages"],
  explain: ["shop.orders '{user: 5}'"],
  'mongo-command': ["'db.blobs.find()' --database shop"],
};

const parametersOf = ({ primary, replica }: Deployment): Readonly<Record<string, string>> => ({
  ...Object.fromEntries(['restore', 'verify', 'drill', 'delete'].map((name) => [`backup.${name}`, 'set=newest'])),
  ...Object.fromEntries(['reindex', 'drop-collection'].map((name) => [`mongo.${name}`, 'namespace=shop.orders'])),
  'redis.failover': `replica=${replica}`,
  'redis.remove-node': `node=${replica}`,
  'redis.rebalance': `weights=${primary}=0`,
  'redis.move-slots': `slots=0-99 to=${primary}`,
  'redis.configure': 'setting=maxmemory value=4gb',
  'redis.delete-keys': 'pattern=aart:*',
  'redis.expire-keys': 'pattern=aart:* after=1h',
  'redis.edit-key': 'key=big:hash element=field7 value=1',
  'mongo.create-index': "namespace=shop.orders 'keys={at: 1}' unique=true",
  'mongo.archive': 'namespace=shop.orders date=at olderThan=180d',
  'mongo.update-documents': "namespace=shop.blobs filter={} 'update={$set: {seen: true}}'",
  'mongo.delete-documents': 'namespace=shop.orders \'filter={status: "open"}\'',
  ...Object.fromEntries(
    ['maintenance.weekly', 'mongo.compact', 'mongo.validate'].map((id) => [id, 'collections=shop.orders']),
  ),
});

/** Their answer needs all the data of a key, a collection or a deployment. */
export const READS_ALL =
  /^(?:keys|scan nothing|export-keys|indexes|collections|exposed-passwords|masks suggest|plan (?:redis\.(?:delete|expire)-keys|mongo\.(?:create-index|archive|delete-documents)))\b/;

export interface Work {
  /** The same on every deployment. */
  readonly name: string;
  readonly words: readonly string[];
}

const wordsOf = (line: string): string[] => line.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", ''));

/** `lacking` need words that the tables do not have. */
export async function workOn(
  deployment: Deployment,
): Promise<{ readonly work: readonly Work[]; readonly lacking: readonly string[] }> {
  const [lines, lacking]: [string[], string[]] = [[], []];
  function visit(command: Command, name: string): void {
    if (LEFT_OUT.test(name)) return;
    if (ARGUMENTS[name]) lines.push(...ARGUMENTS[name].map((words) => `${name} ${words}`.trim()));
    else if (viewCommands.has(command))
      (command.registeredArguments.some(({ required }) => required) ? lacking : lines).push(name);
    for (const each of command.commands) visit(each, `${name} ${each.name()}`.trim());
  }
  visit(await createProgram(), '');
  const parameters = parametersOf(deployment);
  const plans = builtInRunbooks.flatMap(({ id, fields }) => {
    if (parameters[id] === undefined && fields.some(({ required }) => required)) return (lacking.push(id), []);
    return { name: `plan ${id}`, words: wordsOf(`plan ${id} ${parameters[id] ?? ''}`) };
  });
  return { work: [...lines.map((name) => ({ name, words: wordsOf(name) })), ...plans], lacking };
}
