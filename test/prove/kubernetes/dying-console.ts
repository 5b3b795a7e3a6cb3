// A console that kills itself with -9 once the journal says that the first command of a restart has succeeded.

import { Lifetime } from '../../../shared/lifetime.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const { folder, profile, runbookId, parameters } = JSON.parse(process.argv[2]!);
const console = await startConsole({
  lifetime: new Lifetime('a dying console'),
  folder,
  profile,
  onJournal(entry, phase) {
    if (phase === 'after' && JSON.stringify(entry).includes('"done":1')) process.kill(process.pid, 'SIGKILL');
  },
});
await waitFor(() => console.app.call('runbooks.plan', { profileId: console.profileId, runbookId, parameters }));
await runRunbook(console, runbookId, parameters);
process.exit(1);
