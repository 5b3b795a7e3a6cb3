// Which server of the lab has a role today: after a failover it is another one than the lesson names.

import type { ClassLabState } from '../../../../shared/model/school/class-lab.ts';
import { appError } from '../../../kit/app-error.ts';
import { runRedisCliExample } from './programs.ts';
import { runMongoshExample } from './threads.ts';

const ANSWER_MS = 20_000;
const SIGNS: Readonly<Record<string, RegExp>> = {
  'redis-primary': /^1\) "master"/m,
  'redis-replica': /^1\) "slave"/m,
  'mongo-primary': /\[direct: primary]/,
  'mongo-secondary': /\[direct: secondary]/,
};

export async function findLabServerByRole({ servers }: ClassLabState, role: string): Promise<string> {
  const candidates = servers.filter(({ name, process }) => process === 'running' && name.startsWith(role.slice(0, 6)));
  for (const { name, kind, address } of candidates) {
    const signal = AbortSignal.timeout(ANSWER_MS);
    const { text } = await (kind === 'redis'
      ? runRedisCliExample(`redis-cli -p ${address.split(':')[1]}`, 'ROLE', signal)
      : runMongoshExample(`mongodb://${address}/?directConnection=true`, '1', signal));
    if (SIGNS[role]?.test(text)) return name;
  }
  throw appError('not_found', 'course.no-server', { place: role });
}
