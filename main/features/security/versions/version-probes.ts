// Holds a server's version against the list. No hole is ever tried: only its condition is read from the server.

import { AppError } from '../../../../shared/errors.ts';
import { SEVERITIES, type Exchange, type Fix } from '../../../../shared/model/ready/security.ts';
import { wordingsOf, type Wording } from '../../../../shared/text.ts';
import { failed, passed, unknown, type ProbeOutcome, type SecurityProbes } from '../finding.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { compareVersions, holesOf, isListTooOld, LIST_DATE, PRODUCT_NAMES, supportOf } from './known-holes.ts';
import type { Vulnerability, Product } from './known-holes.ts';

const w = wordingsOf(en, ar);

export interface RunningVersion {
  readonly product: Product;
  readonly version: string;
  readonly told: Exchange;
}

export interface VersionSource {
  running(): Promise<RunningVersion>;
  /** Whether the condition of a hole holds. Throws an AppError where that cannot be read. */
  holds(hole: Vulnerability): Promise<boolean>;
  readonly upgrade: Fix['runbook'];
}

export function versionProbes(source: VersionSource, nowMs: number): SecurityProbes {
  const fix = (says: Wording): Fix => ({ says, ...(source.upgrade && { runbook: source.upgrade }) });
  const date = LIST_DATE;
  return {
    async holes(): Promise<ProbeOutcome> {
      const { product, version, told: reported } = await source.running();
      const name = `${PRODUCT_NAMES[product]} ${version}`;
      const holes = await Promise.all(
        holesOf(product, version).map(async (hole) => ({ ...hole, applies: await applies(hole, source) })),
      );
      const evidence = [reported];
      const lines = (wanted: boolean | null) =>
        holes
          .filter((hole) => hole.applies === wanted)
          .map((hole) => w('fixed', { hole: sayHole(hole), fixedIn: hole.fixedIn, address: hole.source }));
      const open = holes.filter((hole) => hole.applies === true);
      if (open.length > 0) {
        const fixedIn = holes
          .map((hole) => hole.fixedIn)
          .toSorted(compareVersions)
          .at(-1)!;
        const says = [w('holes.found', { name, count: open.length }), ...lines(true), ...lines(null)];
        const severity = SEVERITIES.find((each) => open.some((hole) => hole.severity === each));
        return failed(says, evidence, fix(w('holes.fix', { fixedIn })), severity);
      }
      if (lines(null).length > 0) return unknown([w('holes.maybe', { name }), ...lines(null)], evidence);
      if (supportOf(product, version, nowMs).state === 'unlisted')
        return unknown(w('unlisted', { name, date }), evidence);
      if (isListTooOld(nowMs)) return unknown(w('holes.old', { name, date }), evidence);
      return passed([w('holes.none', { name, date }), ...lines(false)], evidence);
    },
    async support(): Promise<ProbeOutcome> {
      const { product, version, told: reported } = await source.running();
      const name = `${PRODUCT_NAMES[product]} ${version}`;
      const { state, lastDay: day, source: address } = supportOf(product, version, nowMs);
      const evidence = [reported];
      const from = w('source', { address });
      if (state === 'unlisted') return unknown(w('unlisted', { name, date }), evidence);
      if (state === 'supported')
        return passed(
          [day === null ? w('support.open', { name, date }) : w('support.until', { name, day }), from],
          evidence,
        );
      const says = day === null ? w('support.long-ended', { name }) : w('support.ended', { name, day });
      return failed([says, from], evidence, fix(w('support.fix')));
    },
  };
}

/** Null: its condition cannot be read. */
async function applies(hole: Vulnerability, source: VersionSource): Promise<boolean | null> {
  try {
    return hole.when === undefined || (await source.holds(hole));
  } catch (error) {
    if (error instanceof AppError) return null;
    throw error;
  }
}

function sayHole(hole: Vulnerability & { readonly applies: boolean | null }): Wording {
  const { id, harm, needsLogin, when, commands = [] } = hole;
  const what = w(`harm.${harm}`, { who: w(needsLogin ? 'who.user' : 'who.stranger') });
  if (when === undefined) return w('hole', { id, what });
  const needs = w(`when.${when}`, { commands: commands.join(', ').toUpperCase() });
  return w(hole.applies === null ? 'hole.unread' : hole.applies ? 'hole.met' : 'hole.unmet', { id, what, needs });
}
