// A rolling restart into another version. MongoDB goes up one major version at a time, and only from data that are marked as of the present one
// (featureCompatibilityVersion): a member that does not start would be found out too late.

import { textsOf } from '../../../../shared/text.ts';
import type { MemberName } from '../../../servers/mongo/member-name.ts';
import { runMemberCommand } from '../../../steps/mongo-command.ts';
import { requireMongoPrimary } from '../../../steps/mongo-operations.ts';
import { mongoReading } from '../../../steps/shared-reading.ts';
import type { CheckStep, VerifyStep } from '../../engine/runbook.ts';
import type { Reading } from '../../../steps/step.ts';
import { check } from '../../../steps/make-steps.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

const majorOf = (version: string): number => Number.parseInt(version, 10);
const minorOf = (version: string): number => Number(version.split('.')[1] ?? 0);

/** `compatible`: the version as which the data are marked. */
export function checkMongoUpgradePath(
  wanted: string,
  { oldest, compatible }: { readonly oldest: string; readonly compatible: string },
): Reading {
  const [to, from] = [majorOf(wanted), majorOf(oldest)];
  const values = { wanted, oldest, compatible, next: from + 1 };
  if (to < from || (to === from && minorOf(wanted) < minorOf(oldest)))
    return { ok: false, text: text('upgrade.older', values) };
  // 8.3 opens the data of 8.0, but not those of 7.0.
  if (to > from + 1 || (to > from && minorOf(wanted) > 0)) return { ok: false, text: text('upgrade.leap', values) };
  // Before version 5 there were several of them: 4.0, 4.2 and 4.4.
  const isBehind = majorOf(compatible) < from || (from === 4 && to > from && compatible !== '4.4');
  if ((to > from || minorOf(wanted) > minorOf(oldest)) && isBehind)
    return { ok: false, text: text('upgrade.marked', values) };
  return { ok: true, text: text('upgrade.ok', values) };
}

export const mongoUpgradeCheck = (wanted: string): CheckStep =>
  check('upgrade', async (context) => {
    const { members } = await mongoReading(context);
    const versions = Object.values(members).flatMap(({ version }) => (version === '' ? [] : [version]));
    const asked = { getParameter: 1, featureCompatibilityVersion: 1 };
    const reported = await runMemberCommand(context, await requireMongoPrimary(context), asked, { timeoutMs: 5_000 });
    const compatible = String(reported['featureCompatibilityVersion']?.['version']);
    return checkMongoUpgradePath(wanted, {
      oldest: versions.toSorted((a, b) => majorOf(a) - majorOf(b) || minorOf(a) - minorOf(b))[0]!,
      compatible,
    });
  });

/** A member that came back as it was did not get the new program. */
export const verifyMemberVersionStep = (member: MemberName, wanted: string, number: number): VerifyStep => ({
  kind: 'verify',
  id: `version-${number}`,
  title: text('verify.version', { node: member.label, wanted }),
  timeoutMs: 10_000,
  pollMs: 1_000,
  when: async (context) => context.answerOf(`restart-${number}`) !== 'skip',
  async read(context) {
    const { version } = await runMemberCommand(context, member, { buildInfo: 1 }, { timeoutMs: 5_000 });
    const ok = `${String(version)}.`.startsWith(`${wanted}.`);
    return { ok, text: text('version.is', { version: String(version) }) };
  },
});
