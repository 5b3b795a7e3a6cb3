// Answers the calls about approvals. It plans again before a request is written and before an approval is checked, so that people sign what
// would run now.

import type { approvalsContract } from '../../../shared/contract/approvals.ts';
import type { PlanToApprove } from '../../runbooks/approvals/approvals.ts';
import { profileChangeToApprove } from '../../runbooks/approvals/profile-change.ts';
import { runAudited } from '../../kit/audit/audited.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { appError } from '../../kit/app-error.ts';
import { routeToWorkers } from '../workers/route.ts';
import type { Services } from '../feature.ts';
import { createOpenRequests, type OpenRequestsServices } from './open-requests.ts';
import { profileThatApproves } from '../../../shared/weakened-rules.ts';

export type ApprovalsServices = OpenRequestsServices &
  Services<'operator' | 'audit' | 'library' | 'runbooks' | 'workers'>;

interface PlanChoice {
  readonly profileId: string;
  readonly runbookId: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly from: string | null;
  readonly planHash: string;
}

export function approvalsHandlers(engine: ApprovalsServices): Handlers<typeof approvalsContract> {
  const { approvals, runbooks, library, fleet, audit, operator } = engine;
  const open = createOpenRequests(engine);

  async function planOf({ profileId, runbookId, parameters, from, planHash }: PlanChoice): Promise<PlanToApprove> {
    const plan = await runbooks.plan(profileId, runbookId, parameters, from);
    if (plan.hash !== planHash) {
      throw appError('conflict', 'approvals.servers-no-longer-they-were');
    }
    return { plan, profile: profileThatApproves(plan, fleet.profile), texts: library.info(runbookId).texts };
  }

  return routeToWorkers<Handlers<typeof approvalsContract>>(engine, {
    'approvals.key': () => approvals.key(),
    'approvals.createKey': ({ passphrase, replace }) =>
      runAudited(
        { audit, operator },
        { action: 'approval.createKey', profileId: '', subject: 'approvals.createKey' },
        () => approvals.createKey({ passphrase, replace }),
      ),
    'approvals.request': async ({ reason, ...choice }) => approvals.request(await planOf(choice), reason),
    'approvals.send': async ({ reason, ...choice }) => ({ id: await open.send(await planOf(choice), reason) }),
    'approvals.sendChange': async ({ id, profile, reason }) => {
      await fleet.newestProfile(id);
      return { id: await open.send(profileChangeToApprove(fleet.profile(id), profile, engine.clock.now()), reason) };
    },
    'approvals.watch': async () => ({ live: await open.watch() }),
    'approvals.read': async ({ id }) => (await open.find(id)).text,
    'approvals.withdraw': ({ id }) => open.withdraw(id).then(() => null),
    'approvals.inspect': ({ request }) => approvals.inspect(request),
    'approvals.sign': async (input) => {
      const { plan, requester } = await approvals.inspect(input.request);
      const subject = `${plan.runbookId}, asked by ${requester}`;
      const posted = (await open.list()).find(({ text }) => text === input.request);
      const { profileId } = posted?.row ?? plan;
      return runAudited({ audit, operator }, { action: 'approval.sign', profileId, subject }, async () => {
        const approval = await approvals.sign(input);
        if (posted) await open.answer(posted, approval.content);
        return { ...approval, isSent: posted !== undefined };
      });
    },
    'approvals.check': async ({ approval, ...choice }) => approvals.check(await planOf(choice), approval),
  });
}
