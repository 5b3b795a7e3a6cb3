// The servers that a switch needs, and that do not answer.

import { formatAddress } from '../../../shared/address.ts';
import type { AppError } from '../../../shared/errors.ts';
import { presentIn } from '../../../shared/model/health.ts';
import type { MovedSystem } from '../../../shared/model/move.ts';
import { someOf, type Wording } from '../../../shared/text.ts';
import { errorPart, errorWording } from '../../kit/app-error.ts';
import { isServerFailure } from '../../kit/evidence.ts';
import type { RunbookContext } from '../engine/runbook.ts';

const FRESH = { maxAgeMs: 1000 };

/** Empty if there is none. Every Redis node needs its fence, and MongoDB only a primary. */
export async function readOutage(
  { redis, mongo, profile: { name } }: RunbookContext,
  system: MovedSystem,
): Promise<readonly Wording[]> {
  try {
    if (system === 'mongo')
      return (await mongo!.read(FRESH)).summary.primary ? [] : [errorPart('move.no-primary', { name })];
    const silent = presentIn((await redis!.read(FRESH)).nodes).filter(({ presence }) => presence !== 'live');
    return silent.length > 0
      ? [errorPart('move.nodes-silent', { name, nodes: someOf(silent.map(formatAddress), 5) })]
      : [];
  } catch (error) {
    if (isServerFailure(error)) return [errorWording(error as AppError)];
    throw error;
  }
}
