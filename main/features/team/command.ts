// `marsad team`: the consoles that share a connection's history, and which of them this one trusts.

import type { Command } from 'commander';
import { formatCliDateTime } from '../../terminal/figures.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import type { AppSession } from '../../terminal/session.ts';
import { formatTable } from '../../terminal/table.ts';
import { catchUpWithTeam } from '../../terminal/team.ts';
import { addView } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const COLUMNS = ['console', 'operator', 'machine', 'firstSeen', 'lastEntry', 'trusted'] as const;

export function registerTeam(program: Command): void {
  const team = addView(program, {
    name: 'team',
    description: t('help.team'),
    json: {
      connections: [
        {
          ...jsonOutputFields('profileId', 'ownId'),
          consoles: [jsonOutputFields('id', 'operator', 'machine', 'isTrusted', 'firstSeenMs', 'lastWrittenMs')],
          behind: [{ storeId: '', error: jsonOutputFields('code', 'message') }],
          skipped: [{ file: '', error: jsonOutputFields('code', 'message') }],
        },
      ],
    },
    read: async (session) => ({ connections: await catchUpWithTeam(session, { isPatient: true }) }),
    lines: ({ connections }) =>
      connections.length === 0
        ? [t('noStore')]
        : connections.flatMap(({ profileId, ownId, consoles }) => [
            t(consoles.length === 0 ? 'alone' : 'own', { profileId, id: ownId ?? '–' }),
            ...(consoles.length === 0
              ? []
              : formatTable(
                  COLUMNS.map((name) => ({ title: t(`column.${name}`).toUpperCase() })),
                  consoles.map(({ id, operator, machine, firstSeenMs, lastWrittenMs, isTrusted }) => [
                    id,
                    escapeForTerminal(operator),
                    escapeForTerminal(machine),
                    formatCliDateTime(firstSeenMs),
                    formatCliDateTime(lastWrittenMs),
                    t(isTrusted ? 'yes' : 'no'),
                  ]),
                )),
          ]),
  });
  for (const name of ['trust', 'distrust'] as const)
    addView(team, {
      name: `${name} <console>`,
      description: t(`help.${name}`),
      json: jsonOutputFields('consoleId', 'isTrusted'),
      read: (session, _options, [consoleId]) => setTrusted(session, consoleId!, name === 'trust'),
      lines: ({ consoleId }) => [t(`did.${name}`, { consoleId })],
    });
}

async function setTrusted(session: AppSession, consoleId: string, isTrusted: boolean) {
  await catchUpWithTeam(session);
  await session.app.call('team.trust', { consoleId, isTrusted }, { signal: session.signal });
  return { consoleId, isTrusted };
}
