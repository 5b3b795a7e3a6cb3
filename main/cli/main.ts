// The `marsad` command as a process.

import { installForcedExitGuard, restrictUmask } from '../kit/process/exit-guard.ts';
import '../terminal/passwords.ts'; // takes them out of the environment, also for a command that needs none
import { isOutputFlushed, handleBrokenPipes } from '../terminal/terminal.ts';
import { runCliCommand } from './program.ts';

handleBrokenPipes();
restrictUmask();
installForcedExitGuard();
await runCliCommand(process.argv.slice(2));

// Everything is said and disposed. What a server that does not answer still holds open must not hold the terminal.
setInterval(() => {
  if (isOutputFlushed()) process.exit();
}, 250).unref();
