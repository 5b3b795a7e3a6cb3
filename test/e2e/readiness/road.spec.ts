import { expect, test } from '../demo.ts';
import { labProfile, withOwnConsole } from '../own-console.ts';
import { overflows, violations } from '../page-checks.ts';

test('the road tells which stations a connection has reached, on the page and in a terminal', async ({ demo }) => {
  const settings = { 'profiles.json': await labProfile(demo, { id: 'grown', name: 'Grown' }) };
  await withOwnConsole(demo, { settings, seesLab: false }, async ({ page, open, marsad }) => {
    await open('#/readiness?tab=road');
    const stations = page.getByRole('list', { name: 'Stages' }).getByRole('listitem');
    await expect(stations.filter({ hasText: 'Turn MongoDB into a replica set' })).toContainText('almashooq-rs');
    await expect(stations.filter({ hasText: 'Spread the slots' })).toContainText('reached');
    expect(await violations(page)).toEqual([]);
    expect(await overflows(page, [1024])).toEqual([0]);

    const { code, output } = await marsad('road', '--json', '--profile', 'grown');
    const told = JSON.parse(output) as { stations: { id: string; state: string }[] };
    expect([code, told.stations.find(({ id }) => id === 'cluster')?.state]).toEqual([0, 'done']);
  });
});
