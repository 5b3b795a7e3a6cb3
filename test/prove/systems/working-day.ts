// What a DBA does with the command line, step by step. Each step builds on the ones before, and throws if it went wrong.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { isBackupId } from '../../../shared/model/backup.ts';
import { openPageAt } from '../../fixtures/page/console-page.ts';
import { isRefusedByWindows } from '../../fixtures/systems/file-rules.ts';
import { PATIENCE_MS, waitFor } from '../../fixtures/wait-for.ts';
import type { Desk, Started } from './desk.ts';
import type { Servers } from './servers.ts';

const PROFILE = ['--profile', 'shop'];

/** Waits for a condition, and fails with the command's own words if it ends first. */
async function whileRunning<T>(command: Started, condition: () => T | Promise<T>): Promise<T> {
  let hasEnded = false;
  void command.ended.then(() => (hasEnded = true));
  const found = await waitFor(() => hasEnded || condition());
  assert.ok(!hasEnded, command.stderr());
  return found as T;
}

export function workingDay(lifetime: Lifetime, desk: Desk, servers: Servers): Record<string, () => Promise<void>> {
  const store = join(desk.home, 'نسخ احتياطية');
  let paths: { readonly profiles: string; readonly runbooks: string; readonly data: string };
  let set: string;

  async function json(args: readonly string[], codes = [0]) {
    const command = desk.marsad([...args, '--json']);
    const code = await command.ended;
    assert.ok(
      codes.includes(code ?? -1),
      `marsad ${args.join(' ')} ended with ${code}\n${command.stderr()}${command.stdout()}`,
    );
    return JSON.parse(command.stdout());
  }

  const run = (...words: string[]) => json(['run', ...words, ...PROFILE, '--yes']);
  const newestRun = async () => (await json(['runs', 'list']))[0];

  /** Runs a program that starts another. Both connect to this process, so their ends show here. */
  async function runTwoPrograms(timeout: string, meanwhile: (command: Started) => void) {
    const sockets: Socket[] = [];
    const server = createServer((socket) => sockets.push(socket.on('error', () => undefined).resume()));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    try {
      const script = join(desk.home, 'two programs.cjs');
      // Unless it is detached, libuv would end the second with the first on Windows. Other programs do nothing of the kind.
      const second = `{ detached: process.platform === 'win32', stdio: 'ignore' }`;
      await writeFile(
        script,
        `require('node:net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1').resume();
        if (!process.argv[2]) require('node:child_process').spawn(process.execPath, [__filename, 'second'], ${second});`,
      );
      const step = {
        id: 'wait',
        title: 'Wait',
        command: { argv: [desk.node, desk.toDesk(script)], changes: false, timeout },
      };
      const runbook = { runbook: 'own.wait', title: 'Wait', summary: 'Waits.', area: 'operations', steps: [step] };
      await mkdir(desk.fromDesk(paths.runbooks), { recursive: true });
      await writeFile(join(desk.fromDesk(paths.runbooks), 'own.wait.yaml'), JSON.stringify(runbook));
      const command = desk.marsad(['run', 'own.wait', ...PROFILE, '--yes']);
      await whileRunning(command, () => sockets.length === 2);
      meanwhile(command);
      await waitFor(() => sockets.every(({ closed }) => closed), { what: 'the end of both programs' });
      return await command.ended;
    } finally {
      for (const socket of sockets) socket.destroy();
      server.close();
    }
  }

  return {
    async connects() {
      await mkdir(store);
      await json([
        'connections',
        'add',
        'Shop',
        ...servers.addresses,
        '--environment',
        'lab',
        '--backups',
        desk.toDesk(store),
      ]);
      paths = await json(['paths']);
      const file = desk.fromDesk(paths.profiles);
      assert.ok(file.startsWith(desk.home), file);
      const stored = JSON.parse(await readFile(file, 'utf8'));
      stored.profiles[0].localCommands = true;
      await writeFile(file, JSON.stringify(stored));
    },

    async watches() {
      const { redis, mongo } = await json(['fleet', ...PROFILE], [0, 8]);
      const primary = mongo.members.find(({ key }: Record<string, string>) => key === mongo.primary);
      assert.equal(`${primary.host}:${primary.port}`, await servers.mongoPrimary());
      const nodes = redis.nodes.map(({ id, role }: Record<string, string>) => ({ id, isPrimary: role === 'primary' }));
      assert.deepEqual(new Set(nodes), new Set(await servers.redisNodes()));
    },

    async 'backs up'() {
      set = (await run('backup.take')).result.set;
      const names = (await readdir(join(store, set), { recursive: true })).flatMap((path) => path.split('/'));
      if (desk.system === 'win32') assert.deepEqual(names.filter(isRefusedByWindows), []);
    },

    async 'verifies and unpacks after a file manager has looked around'() {
      const unpacked = join(desk.home, 'ملفات مفكوكة');
      await mkdir(unpacked);
      const litter = desk.system === 'win32' ? ['desktop.ini', 'Thumbs.db'] : ['.DS_Store', '._.DS_Store'];
      for (const top of [store, unpacked, desk.fromDesk(paths.data), join(desk.fromDesk(paths.profiles), '..')]) {
        const inside = (await readdir(top, { recursive: true, withFileTypes: true })).filter((each) =>
          each.isDirectory(),
        );
        for (const folder of [top, ...inside.map(({ parentPath, name }) => join(parentPath, name))])
          for (const name of litter) await writeFile(join(folder, name), 'view settings');
      }
      await run('backup.verify', `set=${set}`);
      await run('backup.unpack', `set=${set}`, `folder=${desk.toDesk(unpacked)}`);
      assert.ok((await readdir(unpacked)).includes('mongo'));
    },

    async restores() {
      const before = await servers.content();
      await servers.loseContent();
      assert.notDeepEqual(await servers.content(), before);
      await run('backup.restore', `set=${set}`, 'what=all', 'mode=in-place');
      assert.deepEqual(await servers.content(), before);
    },

    async 'fails over'() {
      const { id } = (await servers.redisNodes()).find(({ isPrimary }) => !isPrimary)!;
      await run('redis.failover', `replica=${id}`);
      await waitFor(async () => (await servers.redisNodes()).some((node) => node.id === id && node.isPrimary));
      const before = await servers.mongoPrimary();
      await run('mongo.failover');
      assert.notEqual(await servers.mongoPrimary(), before);
    },

    async 'resumes a killed run'() {
      const command = desk.marsad(['run', 'backup.take', 'what=mongo', 'rate=0.02', ...PROFILE]);
      const partial = await whileRunning(command, async () =>
        (await readdir(store)).find((name) => name.endsWith('.partial')),
      );
      assert.equal((await newestRun()).status, 'running', command.stderr());
      command.kill();
      await command.ended;
      const { runId, status } = await newestRun();
      assert.equal(status, 'interrupted');
      assert.equal((await json(['runs', 'resume', runId, ...PROFILE])).status, 'done');
      await run('backup.verify', `set=${partial.replace('.partial', '')}`);
    },

    async 'runs a schedule'() {
      const before = (await readdir(store)).filter(isBackupId);
      await json([
        'schedule',
        'add',
        'backup.take',
        'what=redis',
        '--cron',
        '* * * * *',
        '--name',
        'كل دقيقة',
        ...PROFILE,
      ]);
      const [{ result, scheduleId }] = await waitFor(
        async () => {
          const { outcomes } = await json(['schedule', 'run', '--once']);
          return outcomes.length > 0 && outcomes;
        },
        { intervalMs: 5_000 },
      );
      assert.equal(result, 'done');
      assert.equal((await readdir(store)).filter(isBackupId).length, before.length + 1);
      await json(['schedule', 'remove', scheduleId]);
    },

    async 'cancels a command'() {
      assert.equal(await runTwoPrograms('10 min', (command) => command.pressCtrlC()), 5);
      assert.equal((await newestRun()).status, 'cancelled');
    },

    async 'ends a command at its time limit'() {
      assert.equal(await runTwoPrograms('30 s', () => undefined), 4);
    },

    async 'serves the page'() {
      const command = desk.marsad(['serve', '--json']);
      await whileRunning(command, () => JSON.parse(command.stdout()));
      const { addresses } = await json(['serve', 'address']);
      const { page, browser } = await openPageAt(lifetime, addresses[0].address);
      await page
        .getByText((await servers.mongoPrimary()).split(':')[1]!)
        .first()
        .waitFor({ timeout: PATIENCE_MS });
      await browser.close();
      command.pressCtrlC();
      assert.equal(await command.ended, 0, command.stderr());
    },

    async 'has an unbroken audit log'() {
      assert.equal((await json(['audit', 'verify'])).ok, true);
    },
  };
}
