// Every row of the table of what can be wrong with a slot: made on real servers, and repaired without losing a key.

import { test } from 'node:test';
import { testServers } from '../../fixtures/servers.ts';
import { ROWS } from '../../prove/slots/doctor-rows.ts';
import { openWard } from '../../prove/slots/ward.ts';

const ward = await openWard(await testServers());

for (const [name, row] of Object.entries(ROWS)) test(name, () => ward.treat(row));
