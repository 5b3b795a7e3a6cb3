// What is allowed in a kit, and still weak in production. A kit keeps much of what is running, so it also keeps its weaknesses.

import type { Wording } from '../../../../../shared/text.ts';
import {
  VULNERABILITY_LIST_DATE,
  versionSupportStatus,
  type DatabaseProduct,
} from '../../security/versions/known-holes.ts';
import type { ProvisioningAnswers } from '../answers.ts';
import { provisioningWording } from '../words.ts';

export function provisioningWarnings(answers: ProvisioningAnswers): readonly Wording[] {
  const { redis, mongo, tls, redisServers, sentinels, mongoServers, arbiter, platform } = answers;
  const fewNodes = { none: 0, standalone: 2, sentinel: 2, cluster: 6 }[redis] > redisServers.length;
  const isLocal = [...redisServers, ...mongoServers].some(({ host }) => /^(?:localhost$|127\.|::1$)/.test(host));
  const found = [
    [!tls, 'warning.tls'],
    [fewNodes || (redis === 'sentinel' && sentinels.length < 3), 'warning.redis'],
    [redis !== 'none' && !answers.appendOnly, 'warning.aof'],
    [redis !== 'none' && answers.eviction !== 'noeviction', 'warning.eviction'],
    [mongo !== 'none' && mongoServers.length + arbiter.length < 3, 'warning.mongo'],
    [arbiter.length > 0, 'warning.arbiter'],
    [isLocal && platform !== 'compose', 'warning.loopback'],
  ] as const;
  const images = [...(redis === 'none' ? [] : [answers.redisImage]), ...(mongo === 'none' ? [] : [answers.mongoImage])];
  return [
    ...found.flatMap(([holds, key]) => (holds ? [provisioningWording(key)] : [])),
    ...(platform === 'machines' ? [] : images)
      .filter(isRetired)
      .map((image) => provisioningWording('warning.retired', { image })),
  ];
}

const PRODUCTS: Readonly<Record<string, DatabaseProduct | undefined>> = { redis: 'redis', mongo: 'mongodb' };

/** On the day of Marsad's list, and not today: the same answers give the same files. */
function isRetired(image: string): boolean {
  const [, name = '', version = ''] = /^(redis|mongo):(\d+\.\d+)/.exec(image) ?? [];
  const product = PRODUCTS[name];
  return (
    product !== undefined &&
    versionSupportStatus(product, version, Date.parse(VULNERABILITY_LIST_DATE)).state === 'ended'
  );
}
