import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { expect, test } from '../demo.ts';
import { withOwnConsole } from '../own-console.ts';
import { startAndFinish } from '../runbook-page.ts';

test('from six empty nodes to a balanced cluster of eight and back to six: each screen leads to the next', async ({
  demo,
}) => {
  await using cleanUp = new AsyncDisposableStack();
  const lifetime = cleanUp.adopt(new Lifetime('eight nodes'), (own) => own.dispose());
  const servers = await serversIn(lifetime);
  const nodes = await Promise.all(
    Array.from({ length: 8 }, () => servers.redisNode({ cluster: { nodeTimeoutMs: 15_000 } })),
  );
  const addresses = nodes.map(({ port }) => `127.0.0.1:${port}`);
  const [primary, replica] = addresses.slice(6) as [string, string];
  const client = nodes[0]!.connect();
  lifetime.add(() => client.disconnect());
  /** Asks a server for the ranges of each owner, and how many nodes there are. */
  const told = async () => {
    const lines = String(await client.call('CLUSTER', 'NODES'))
      .trim()
      .split('\n');
    const ranges = lines.map((line) => line.split(' ').slice(8).join(' ')).filter(Boolean);
    return { nodes: lines.length, ranges: ranges.toSorted() };
  };
  const profile = { id: 'new', name: 'New', environment: 'staging', colour: '#336699', stores: [] };
  const profiles = JSON.stringify({ version: 1, profiles: [{ ...profile, redis: { seeds: [addresses[0]] } }] });

  await withOwnConsole(demo, { settings: { 'profiles.json': profiles }, seesLab: false }, async ({ page, open }) => {
    const follow = (name: string | RegExp) => page.getByRole('link', { name }).click();
    await open('#/fleet');
    await follow(/Create a Redis Cluster/);
    await page.getByRole('textbox', { name: 'Servers' }).fill(addresses.slice(0, 6).join(', '));
    await startAndFinish(page);
    const made = await told();
    expect(made.ranges).toHaveLength(3);

    await open('#/runbooks/redis.add-node?role=primary');
    await page.getByRole('textbox', { name: 'Server' }).fill(primary);
    await startAndFinish(page);
    await follow('Add a replica for it…');
    await page.getByRole('textbox', { name: 'Server' }).fill(replica);
    await expect(page.getByRole('region', { name: 'What will change' })).toContainText(`replica of ${primary}`);
    await startAndFinish(page);
    await follow(/its share of the slots…/);
    await startAndFinish(page);
    await open('#/slots');
    await expect(page.getByRole('table', { name: 'Owners' }).getByText(/^25\s%$/)).toHaveCount(4);
    expect((await told()).nodes).toBe(8);

    await open(`#/runbooks/redis.remove-node?node=${primary}`);
    await follow('Migrate its slots to the others…');
    await startAndFinish(page);
    await follow(`Remove ${primary} from the cluster…`);
    await startAndFinish(page);
    await open(`#/runbooks/redis.remove-node?node=${replica}`);
    await page.getByRole('button', { name: 'Options' }).click();
    await expect(page.getByRole('radio', { name: replica })).toBeChecked();
    expect(page.url(), 'the plan does not change when the board names the node').toContain(encodeURIComponent(replica));
    await startAndFinish(page);
    await expect.poll(told).toEqual(made);
  });
});
