// The whole window in each state that an installation can be in. first-look.spec.ts has the state in which nothing is set up.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { crawl } from '../crawl.ts';
import { type Demo, expect, test } from '../demo.ts';
import { labProfile, withOwnConsole } from '../own-console.ts';

const PASSWORD = 'only-to-read';

type Servers = Awaited<ReturnType<typeof serversIn>>;

const STATES: Readonly<Record<string, (servers: Servers) => Partial<Profile> | Promise<Partial<Profile>>>> = {
  'only Redis @full': () => ({ mongo: undefined }),
  'only MongoDB @full': () => ({ redis: undefined }),
  'no store @full': () => ({ stores: [] }),
  async 'servers down'(servers) {
    const node = await servers.redisNode();
    await node.kill();
    const seeds = [`127.0.0.1:${node.port}`];
    return { redis: { seeds }, mongo: { seeds } };
  },
  async 'a user with few rights'(servers) {
    const keyFile = join(servers.folder, 'set.key');
    await writeFile(keyFile, 'sharedByTheMembers', { mode: 0o600 });
    const node = await servers.redisNode({ settings: { user: `reader on >${PASSWORD} ~* +@read +@connection +info` } });
    const set = await servers.mongoSet({
      members: [{}],
      keyFile,
      admin: { username: 'root', password: 'of-the-test' },
    });
    await using client = await set.connect();
    await client.db('admin').command({ createUser: 'reader', pwd: PASSWORD, roles: [{ role: 'read', db: 'shop' }] });
    return {
      redis: { seeds: [`127.0.0.1:${node.port}`], username: 'reader' },
      mongo: { seeds: [...set.seeds], username: 'reader' },
    };
  },
  'read-only production': () => ({ environment: 'production' }),
};

async function crawlIn(demo: Demo, state: (typeof STATES)[string], isArabic = false): Promise<void> {
  const lifetime = new Lifetime('a crawl');
  try {
    const servers = await serversIn(lifetime);
    const stores: Profile['stores'] = [{ kind: 'local', id: 'local', folder: await servers.newFolder('store') }];
    const settings = {
      'profiles.json': await labProfile(demo, { id: 'shop', name: 'Shop', stores, ...(await state(servers)) }),
      'schedule.env': `MARSAD_REDIS_PASSWORD=${PASSWORD}\nMARSAD_MONGO_PASSWORD=${PASSWORD}\n`,
    };
    await withOwnConsole(demo, { settings, seesLab: false }, async ({ page }) => {
      await expect(page.getByRole('heading', { name: 'Runbooks', level: 1 })).toBeVisible();
      if (isArabic) {
        await page.getByRole('button', { name: 'العربية' }).click();
        await expect(page.locator('html')).toHaveAttribute('dir', 'rtl');
      }
      const { screens, dialogs } = await crawl(page);
      expect(screens).toBeGreaterThan(30);
      expect(dialogs).toBeGreaterThan(8);
    });
  } finally {
    await lifetime.dispose();
  }
}

for (const [name, state] of Object.entries(STATES))
  test(`every screen and dialog opens: ${name}`, ({ demo }) => crawlIn(demo, state));

test('every screen and dialog opens in Arabic @full', ({ demo }) => crawlIn(demo, () => ({}), true));
