// The phases of a move. The clients turn to the other side whenever one refuses them, and are judged where they end up.

import assert from 'node:assert/strict';
import { takesWrite } from '../../fixtures/data/move.ts';
import { openRedisClient } from '../../fixtures/workload/redis-client.ts';
import type { Marsad } from '../hazards/marsad.ts';
import { mongoCommand, replicaSet, type Member } from './mongo-site.ts';
import { cluster, redisCommand } from './redis-site.ts';
import { atCommand, row, type Moment, type Needs, type Row, type Server, type Site } from './row.ts';

interface Side {
  readonly primary: Server;
  readonly replica: Server;
  takesWrites(): Promise<boolean>;
}

interface MoveSite extends Site {
  readonly old: Side;
  readonly new: Side;
}

async function clusters(needs: Needs): Promise<MoveSite> {
  const site = await cluster({ other: 'new', untouchedPerGroup: 150 })(needs);
  const sideOf = (nodes: readonly Server[]): Side => ({
    primary: nodes[0]!,
    replica: nodes[3]!,
    takesWrites() {
      const client = openRedisClient({ ports: nodes.map(({ port }) => port) });
      // The tag `b` is in the first shard.
      return takesWrite(client.send('{b}door', [['DEL', '{b}door']])).finally(client.close);
    },
  });
  return { ...site, old: sideOf(site.nodes), new: sideOf(site.others) };
}

async function replicaSets(needs: Needs): Promise<MoveSite> {
  const site = await replicaSet({ other: 'new', isAboutData: true })(needs);
  const sideOf = (members: readonly Member[], db = site.db): Side => ({
    primary: members[0]!,
    replica: members[1]!,
    takesWrites: () => takesWrite(db.collection('door').updateOne({}, { $inc: { knocks: 1 } }, { upsert: true })),
  });
  return { ...site, old: sideOf(site.members), new: sideOf(site.next!.members, site.next!.db) };
}

const MOMENTS: Readonly<Record<Site['database'], Record<'copy' | 'follow' | 'fence' | 'open' | 'lift', () => Moment>>> =
  {
    redis: {
      copy: () => ({ before: redisCommand('RESTORE workload:[^\\r]*'), isNow: atCommand(2) }),
      follow: () => ({ before: redisCommand('RESTORE workload:[^\\r]*') }),
      fence: () => ({ before: redisCommand('ACL SETUSER marsad-fenced.default'), isNow: atCommand(2) }),
      open: () => ({ before: redisCommand('ACL DELUSER') }),
      lift: () => ({ before: redisCommand('ACL DELUSER') }),
    },
    mongo: {
      copy: () => ({ before: mongoCommand('insert', 'items') }),
      follow: () => ({ before: mongoCommand('update', 'items') }),
      fence: () => ({ before: mongoCommand('setUserWriteBlockMode') }),
      open: () => ({ before: mongoCommand('setUserWriteBlockMode'), isNow: atCommand(2) }),
      lift: () => ({ before: mongoCommand('setUserWriteBlockMode') }),
    },
  };

/** The side that is to open is asked first, so a switch in between cannot pass for two open sides. */
async function hasSwitched(source: Side, target: Side): Promise<boolean> {
  const isOpen = await target.takesWrites();
  assert.ok(!isOpen || !(await source.takesWrites()), 'Both sides take writes.');
  return isOpen;
}

const switches = async (marsad: Marsad): Promise<boolean> =>
  (await marsad.start('run', 'move.switch').ended).code === 0;

function phase(runbook: string, moment: keyof (typeof MOMENTS)['redis']): Row[] {
  return (['redis', 'mongo'] as const).map((database) =>
    row({
      ...{
        runbook,
        variant: `${database}-${moment}`,
        crashes: ['source', 'target'],
        stalls: 'source',
        lags: 'replica',
      },
      ...(database === 'redis' && { crashesAhead: 'source' as const }),
      open: database === 'redis' ? clusters : replicaSets,
      async prepare(site, marsad) {
        if (runbook !== 'move.start') await marsad.must('run', 'move.start', 'from=source');
        if (runbook === 'move.back') await marsad.must('run', 'move.switch');
        await site.workload.served();
        const [source, target] = runbook === 'move.back' ? [site.new, site.old] : [site.old, site.new];
        const job = {
          servers: { source: source.primary, target: target.primary, replica: source.replica },
          moment: MOMENTS[database][moment](),
        };
        // Only a switch lets the clients judge the copy.
        if (runbook === 'move.start') return { ...job, parameters: ['from=source'], isDone: () => switches(marsad) };
        if (runbook === 'move.finish') return { ...job, parameters: [], isDone: () => target.takesWrites() };
        return { ...job, parameters: [], repair: runbook, isDone: () => hasSwitched(source, target) };
      },
    }),
  );
}

export const MOVE_ROWS: readonly Row[] = [
  ...phase('move.start', 'copy'),
  ...(['follow', 'fence', 'open'] as const).flatMap((moment) => phase('move.switch', moment)),
  ...phase('move.back', 'fence'),
  ...phase('move.finish', 'lift'),
];
