// Answers the calls and the stream about the audit log.

import type { auditContract } from '../../../shared/contract/audit.ts';
import type { AuditVerdict } from '../../../shared/model/audit.ts';
import { watchAudit } from '../../kit/audit/audit-watch.ts';
import type { ShownAuditText } from '../../kit/audit/search.ts';
import { machineName } from '../../kit/platform/process-table.ts';
import type { Handlers } from '../../kit/handlers.ts';
import type { Services } from '../feature.ts';
import type { TeamAudit } from './team-audit.ts';

export type AuditServices = Services<
  'clock' | 'lifetime' | 'report' | 'operator' | 'audit' | 'library' | 'fleet' | 'team'
>;

export function auditHandlers(engine: AuditServices): Handlers<typeof auditContract> {
  const { audit, clock, fleet, library, lifetime, operator, report, team } = engine;
  const watch = watchAudit(audit, clock, lifetime, report);
  let loaded: Promise<TeamAudit> | undefined;
  const everybody = (): Promise<TeamAudit> =>
    (loaded ??= import('./team-audit.ts').then(({ createTeamAudit }) => createTeamAudit(engine, watch.state)));
  async function verify(profileIds?: readonly string[]): Promise<AuditVerdict> {
    return { ...(await watch.verify()), machine: machineName(), team: await (await everybody()).verify(profileIds) };
  }
  /** Only a search for words needs the texts of all runbooks. */
  async function shownFor(text: string): Promise<ShownAuditText | undefined> {
    if (text === '') return undefined;
    const { shownAuditText } = await import('../../kit/audit/row-words.ts');
    const profiles = Object.values(fleet.profiles.get().state.profiles).map(({ profile }) => profile);
    return shownAuditText(library.infos(), profiles);
  }
  return {
    'audit.watch': async ({ isLocal }) => ({ live: isLocal ? watch.state : await (await everybody()).watch() }),
    'audit.search': async ({ limit, cursor, withEnds, ...filter }, { signal }) =>
      audit.search(filter, { limit, cursor, withEnds, team, shown: await shownFor(filter.text) }, signal),
    'audit.verify': ({ profileIds }) => verify(profileIds),
    'audit.export': async ({ format, language, ...filter }, { signal }) =>
      (await import('../../kit/audit/export-log.ts')).exportAuditLog(audit, {
        format,
        language,
        filter,
        runbooks: format === 'pdf' ? library.infos() : [],
        verdict: await verify(),
        team,
        nowMs: clock.now(),
        signal,
        shown: await shownFor(filter.text),
      }),
    'audit.accept': async ({ reason }) => {
      await audit.accept({ who: operator(), reason });
      return watch.verify();
    },
  };
}
