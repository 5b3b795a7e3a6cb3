// The points of data management.

import { readdir, rename, writeFile } from 'node:fs/promises';
import { DAY_MS, HOUR_MS } from '../../../../main/readiness/features/scorecard/point.ts';
import { isBackupId } from '../../../../shared/model/backup.ts';
import { s3Server } from '../../../fixtures/backup/s3-server.ts';
import { runRunbook } from '../../../fixtures/console.ts';
import { clockAhead } from '../../../fixtures/clocks/clock-ahead.ts';
import { followRemedy, type Trial } from '../../../fixtures/point-trials.ts';
import { Unavailable } from '../../../runner/unavailable.ts';

export const trials: readonly Trial[] = [
  {
    name: 'backups of one Redis are taken, drilled and scheduled, and grow old',
    points: ['data.recent-backup', 'data.proven', 'data.scheduled', 'data.encrypted'],
    inTests: true,
    async run({ servers, console, expect }) {
      const node = await servers.redisNode({ settings: { 'repl-diskless-sync-delay': '0' } });
      const redisSeeds = [`127.0.0.1:${node.port}`];
      const clock = clockAhead();
      const on = await console({ redisSeeds, clock });
      await followRemedy(on, await expect(on, 'data.recent-backup', 'missing', /no complete backup of Redis/));
      await expect(on, 'data.recent-backup', 'earned');
      await expect(on, 'data.encrypted', 'missing', /not encrypted/);
      await followRemedy(on, await expect(on, 'data.proven', 'missing', /ever restored/));
      await expect(on, 'data.proven', 'earned', /restored and matched/);

      await expect(on, 'data.scheduled', 'missing', /No active schedule/);
      const schedule = {
        name: 'Hourly',
        profileId: on.profileId,
        runbookId: 'backup.take',
        parameters: {},
        enabled: true,
        cron: `${(new Date().getUTCMinutes() + 30) % 60} * * * *`,
        timeZone: 'UTC',
        missed: 'catch-up' as const,
        notify: { on: 'never' as const, channels: [] },
      };
      await on.app.call('schedules.save', {
        id: null,
        schedule: { ...schedule, name: 'Weekly', cron: `0 3 * * ${(new Date().getUTCDay() + 4) % 7}` },
      });
      await expect(on, 'data.scheduled', 'missing', /more than a day/);
      await on.app.call('schedules.save', { id: null, schedule });
      await expect(on, 'data.scheduled', 'missing', /has not taken a scheduled backup/);
      clock.skip(HOUR_MS);
      await on.app.call('schedules.runDue', { onProfile: null });
      await expect(on, 'data.scheduled', 'earned', /Hourly/);

      clock.skip(27 * HOUR_MS);
      await expect(on, 'data.recent-backup', 'stale');
      await expect(on, 'data.scheduled', 'stale');
      await expect(on, 'data.proven', 'earned');
      clock.skip(400 * DAY_MS);
      await expect(on, 'data.proven', 'stale');

      const stores = [{ kind: 'local' as const, id: 'local', folder: on.store }];
      // A backup belongs to the servers that it was taken of, whatever their connection is called.
      await expect(await console({ redisSeeds, profile: { id: 'twin', stores } }), 'data.recent-backup', 'earned');
      const elsewhere = await servers.redisNode({ settings: { 'repl-diskless-sync-delay': '0' } });
      const other = await console({
        redisSeeds: [`127.0.0.1:${elsewhere.port}`],
        passphrase: 'a long sentence',
        profile: { id: 'other', stores },
      });
      await expect(other, 'data.recent-backup', 'missing', /for this connection/);
      await runRunbook(other, 'backup.take');
      await expect(other, 'data.encrypted', 'earned');
    },
  },
  {
    name: 'a second store counts when it is elsewhere, and a store that cannot be read is not known',
    points: ['data.second-store'],
    async run({ servers, console, expect }) {
      const [node, s3] = await Promise.all([servers.redisNode(), s3Server(servers)]);
      if ('unavailable' in s3) throw new Unavailable(s3.unavailable);
      const redisSeeds = [`127.0.0.1:${node.port}`];
      const local = async (id: string) => ({ kind: 'local' as const, id, folder: await servers.newFolder(id) });
      const [first, beside] = [await local('first'), await local('beside')];
      const oneDisk = await console({ redisSeeds, profile: { stores: [first, beside] } });
      await runRunbook(oneDisk, 'backup.take');
      const set = (await readdir(first.folder)).find(isBackupId);
      await runRunbook(oneDisk, 'backup.copy', { set: set!, to: 'beside' });
      await expect(oneDisk, 'data.second-store', 'missing', /one disk/);

      const { accessKeyId, secretAccessKey } = s3.keys; // the client of S3 adds a field of its own
      const secrets = { stores: { offsite: { accessKeyId, secretAccessKey } } };
      const on = await console({ redisSeeds, profile: { stores: [first, s3.target] }, secrets });
      await followRemedy(on, await expect(on, 'data.second-store', 'missing', /second bucket/));
      await expect(on, 'data.second-store', 'earned', /first, offsite/);

      await rename(first.folder, `${first.folder}-away`);
      await writeFile(first.folder, '');
      await expect(await console({ redisSeeds, profile: { stores: [first] } }), 'data.recent-backup', 'unknown');
    },
  },
];
