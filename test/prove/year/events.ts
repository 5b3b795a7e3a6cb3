// What happens to an installation in a year. `begin` comes in the evening, and returns what a person does about it the next day.
// `spared`: the stores that must have the night's backup all the same. `isSilent`: nobody needs to hear of it.
// `moreNights`: the person comes so many nights later. `isOutage`: the application fails too.

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmdirSync, rmSync, watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../../main/lab/servers/free-ports.ts';
import { SURE } from '../../fixtures/backup/unattended/installation.ts';

export const STORES = ['local', 's3'];

async function rotatePassword({ mongo, secrets }) {
  secrets.MARSAD_MONGO_PASSWORD += 'x';
  // A new user, because MongoDB lets open connections outlive a changed password.
  await mongo.db('admin').command({ dropUser: 'marsad' });
  await mongo.db('admin').command({ createUser: 'marsad', pwd: secrets.MARSAD_MONGO_PASSWORD, roles: ['root'] });
}

export const QUIET = { name: 'nothing', spared: STORES, isSilent: true, begin() {} };

export const EVENTS = [
  { name: 'restart', spared: STORES, isSilent: true, begin: ({ machine }) => machine.stop('SIGTERM') },
  {
    name: 'password rotated in the file too',
    spared: STORES,
    isSilent: true,
    async begin(site) {
      await rotatePassword(site);
      site.writeSecrets();
    },
  },
  {
    name: 'retention edited',
    spared: STORES,
    isSilent: true,
    async begin({ keep, marsad }) {
      keep.local = keep.local === 7 ? 12 : 7;
      await marsad('connections', 'edit', '--keep', `local=${keep.local}`, ...SURE);
    },
  },
  {
    name: 'password rotated on the server alone',
    spared: [],
    async begin(site) {
      await rotatePassword(site);
      return () => site.writeSecrets();
    },
  },
  {
    name: 'passwords lost in a restart',
    spared: [],
    async begin({ machine, writeSecrets }) {
      await machine.stop('SIGTERM');
      writeSecrets({});
      return () => writeSecrets();
    },
  },
  {
    name: 'key of the bucket revoked',
    spared: ['local'],
    begin({ secrets, writeSecrets }) {
      writeSecrets({ ...secrets, AWS_SECRET_ACCESS_KEY: 'revoked' });
      return () => writeSecrets();
    },
  },
  {
    name: 'bucket down',
    spared: ['local'],
    async begin({ s3 }) {
      await s3.kill();
      return () => s3.restart();
    },
  },
  {
    name: 'bucket away for longer than the folder keeps',
    spared: ['local'],
    moreNights: 3,
    async begin({ s3, keep, marsad }) {
      keep.local = 2;
      await marsad('connections', 'edit', '--keep', 'local=2', ...SURE);
      await s3.kill();
      return () => s3.restart();
    },
  },
  {
    name: 'database down',
    spared: [],
    isOutage: true,
    async begin({ mongod }) {
      await mongod.kill();
      return () => mongod.restart();
    },
  },
  {
    name: 'disk absent after a restart',
    spared: ['s3'],
    async begin({ machine, store }) {
      await machine.stop('SIGTERM');
      renameSync(store, `${store}.away`);
      mkdirSync(store);
      return () => {
        assert.deepEqual(readdirSync(store), [], 'the empty mount point was written to');
        rmdirSync(store);
        renameSync(`${store}.away`, store);
      };
    },
  },
  {
    name: 'disk full',
    spared: ['s3'],
    lacks: ({ disk }) => disk.unavailable,
    begin({ disk }) {
      const file = join(disk.folder, 'filler');
      assert.throws(() => writeFileSync(file, Buffer.alloc(70e6)), { code: 'ENOSPC' });
      return () => rmSync(file);
    },
  },
  {
    name: 'power cut during the backup',
    spared: STORES,
    begin({ machine, store }) {
      let isCut = false;
      const watcher = watch(store, (_, name) => {
        if (isCut || !name.endsWith('.partial')) return;
        isCut = true;
        void machine.stop('SIGKILL');
      });
      return () => {
        watcher.close();
        assert.ok(isCut, 'no backup began');
      };
    },
  },
  {
    name: 'server moved',
    spared: [],
    async begin({ redis, marsad }) {
      const [port] = await freePorts(1);
      await redis.config('SET', 'port', port);
      await redis.client('KILL', 'TYPE', 'normal', 'SKIPME', 'yes');
      return () => marsad('connections', 'edit', `redis://127.0.0.1:${port}`, ...SURE);
    },
  },
  {
    name: 'typing error in profiles.json',
    spared: [],
    begin({ settings }) {
      const file = join(settings, 'profiles.json');
      const text = readFileSync(file, 'utf8');
      writeFileSync(file, text.replace('"days": 30', '"days": 30,'));
      return () => writeFileSync(file, text);
    },
  },
];
