// Keeps a change of one server in its configuration file.

import { textsOf } from '../../../../shared/text.ts';
import { errorWording } from '../../../kit/app-error.ts';
import { unjoinedNodeId } from '../../../servers/redis/redis-access.ts';
import type { StepContext } from '../../engine/runbook.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

/** Without this a restart brings the fault back, so a server that cannot do it leaves the run incomplete. */
export async function rewriteServerConfig(context: StepContext, server: string): Promise<void> {
  const [reply] = await redisOf(context).pipeline(unjoinedNodeId(server), [['CONFIG', 'REWRITE']]);
  if (reply instanceof Error)
    await context.missing(`file ${server}`, text('rewrite.notKept', { server, reason: errorWording(reply) }));
}
