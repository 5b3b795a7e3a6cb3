// The ten areas as bars, and the points of one of them: what was read, when, and what earns what is missing.

import type { Health } from '../../../../shared/model/health.ts';
import type {
  ScorecardArea,
  ScorecardPointResult,
  StoredScorecardRemedy,
} from '../../../../shared/model/readiness/scorecard.ts';
import {
  SCORECARD_HREF,
  scorecardWords,
  MAX_SCORECARD_SCORE,
  isPointMissingOrStale,
  isPoorAreaScore,
  scoreRating,
  describeScoreRange,
  type ScorecardAreaScore,
} from '../../../../shared/views/readiness/scorecard.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { HealthIcon, Tag } from '../../../components/Health.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { href, parseRoute } from '../../../route.ts';
import { screenDefinition } from '../../../screens.ts';
import { useRunbook } from '../../../stores/runbooks-store.ts';
import { sayText, sayWording, useWords, getUiTranslator } from '../../../words/words.ts';
import { adviceHref } from '../../runbooks/plan-address.ts';
import screenEn from '../en.json';
import { READINESS_TABS } from '../tabs.ts';
import en from './en.json';

export const SCORECARD_POINT_HEALTH: Readonly<Record<ScorecardPointResult['state'], Health>> = {
  earned: 'healthy',
  missing: 'critical',
  stale: 'attention',
  unknown: 'unknown',
  'not-used': 'unknown',
};

export const SCORE_BAR_CLASSES = { good: 'bg-healthy', fair: 'bg-attention', poor: 'bg-critical' };
/** What is wrong comes first. */
const ORDER: readonly ScorecardPointResult['state'][] = ['missing', 'stale', 'unknown', 'earned', 'not-used'];

export function ScorecardAreaList({
  areas,
  chosen,
}: {
  readonly areas: readonly ScorecardAreaScore[];
  readonly chosen: ScorecardArea;
}) {
  const t = useWords(en);
  const share = (figure: number) => ({ inlineSize: `${(100 * figure) / MAX_SCORECARD_SCORE}%` });
  return (
    <Panel title={t('areas')} flush>
      <ul className="pb-8">
        {areas.map((each) => (
          <li key={each.area}>
            <a
              href={href('readiness', undefined, { tab: 'scorecard', area: each.area })}
              aria-current={each.area === chosen ? 'true' : undefined}
              className="grid grid-cols-[116px_minmax(0,1fr)_76px] items-center gap-10 px-16 py-9 -outline-offset-2 hover:bg-hover aria-[current]:bg-selection"
            >
              <span className="font-medium">{sayWording(scorecardWords(`area.${each.area}`))}</span>
              <span
                className={`flex h-7 overflow-hidden rounded-[4px] ${isPoorAreaScore(each) ? 'bg-critical/30' : 'bg-line-strong'}`}
                aria-hidden
              >
                <span className={SCORE_BAR_CLASSES[scoreRating(each)]} style={share(each.score)} />
                <span
                  className="bg-[repeating-linear-gradient(135deg,var(--unknown)_0_2px,transparent_2px_5px)]"
                  style={share(each.atMost - each.score)}
                />
              </span>
              <span className="text-end font-semibold whitespace-nowrap">
                {each.isCounted ? sayWording(describeScoreRange(each)) : '–'}
              </span>
            </a>
          </li>
        ))}
      </ul>
    </Panel>
  );
}

export function ScorecardAreaPoints({ score: { area, points, isCounted } }: { readonly score: ScorecardAreaScore }) {
  const t = useWords(en);
  return (
    <Panel title={sayWording(scorecardWords(`area.${area}`))} aside={sayWording(scorecardWords(`asks.${area}`))}>
      <ul className="stack">
        {[...points]
          .sort((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state))
          .map((point) => (
            <PointRow key={point.id} point={point} />
          ))}
      </ul>
      {isCounted && points.some(({ state }) => state === 'not-used') && <p className="small mt-8">{t('scaled')}</p>}
    </Panel>
  );
}

function PointRow({ point }: { readonly point: ScorecardPointResult }) {
  const t = useWords(en);
  const { state, title, risk, worth, evidence, remedy, readAtMs, staleAtMs } = point;
  return (
    <li className="stack gap-3 py-12 border-t border-line last:pb-0">
      <div className="row gap-8">
        <HealthIcon health={SCORECARD_POINT_HEALTH[state]} decorative />
        <h3 className="flex-1 min-w-0 text-body font-semibold">
          {sayWording(state === 'earned' ? title : scorecardWords('goal', { title }))}
        </h3>
        <Tag tone={SCORECARD_POINT_HEALTH[state] === 'unknown' ? 'plain' : SCORECARD_POINT_HEALTH[state]}>
          {sayWording(scorecardWords(`state.${state}`))}
        </Tag>
      </div>
      <div className="stack items-start gap-3 ps-20">
        {evidence.map((line) => (
          <p key={line.en} className="wrap-anywhere">
            {sayWording(line)}
          </p>
        ))}
        {isPointMissingOrStale(point) && <p className="text-muted">{sayWording(risk)}</p>}
        <p className="small">
          {t('facts', { worth, readAtMs })}
          {staleAtMs !== null && ` ${t(state === 'stale' ? 'ended' : 'until', { staleAtMs })}`}
        </p>
        {isPointMissingOrStale(point) && <RemedyLink remedy={remedy} />}
      </div>
    </li>
  );
}

/** A runbook opens with its plan: nothing runs from here. */
export function RemedyLink({ remedy }: { readonly remedy: StoredScorecardRemedy }) {
  const t = useWords(en);
  const tabWords = useWords(screenEn);
  const runbook = useRunbook('runbookId' in remedy ? remedy.runbookId : '');
  if ('place' in remedy) {
    const route = parseRoute(remedy.place);
    // The reader is on this screen already: only the name of the tab tells where the button leads.
    const tab =
      route.screen === 'readiness' ? READINESS_TABS.find((name) => name === route.parameters['tab']) : undefined;
    const screen = tab ? tabWords(`tab.${tab}`) : getUiTranslator(screenDefinition(route.screen).words)('screen');
    return (
      <div className="row flex-wrap gap-x-10 gap-y-4 mt-4">
        {remedy.place !== SCORECARD_HREF && <ButtonLink href={remedy.place}>{t('open', { screen })}</ButtonLink>}
        <span className="flex-[1_1_240px] text-muted">{sayWording(remedy.says)}</span>
      </div>
    );
  }
  const title = runbook ? sayText({ key: 'title' }, runbook.texts) : remedy.runbookId;
  return (
    <div className="mt-4">
      <ButtonLink href={adviceHref(remedy)}>{t('plan', { title })}</ButtonLink>
    </div>
  );
}
