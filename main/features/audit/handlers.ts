// Answers the calls and the stream about the audit log.

import type { auditContract } from '../../../shared/contract/audit.ts';
import { watchAudit } from '../../kit/audit/audit-watch.ts';
import type { Handlers } from '../../kit/handlers.ts';
import type { Services } from '../feature.ts';

export type AuditServices = Services<'clock' | 'lifetime' | 'report' | 'operator' | 'audit' | 'library'>;

export function auditHandlers({
  audit,
  clock,
  library,
  lifetime,
  operator,
  report,
}: AuditServices): Handlers<typeof auditContract> {
  const watch = watchAudit(audit, clock, lifetime, report);
  return {
    'audit.watch': () => ({ live: watch.state }),
    'audit.search': ({ limit, cursor, withEnds, ...filter }, { signal }) =>
      audit.search(filter, { limit, cursor, withEnds }, signal),
    'audit.verify': () => watch.verify(),
    'audit.export': async ({ format, language, ...filter }, { signal }) =>
      (await import('../../kit/audit/export-log.ts')).exportAuditLog(audit, {
        format,
        language,
        filter,
        runbooks: format === 'pdf' ? library.infos() : [],
        verdict: await watch.verify(),
        nowMs: clock.now(),
        signal,
      }),
    'audit.accept': async ({ reason }) => {
      await audit.accept({ who: operator(), reason });
      return watch.verify();
    },
  };
}
