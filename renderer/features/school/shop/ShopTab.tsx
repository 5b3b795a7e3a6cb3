// The shop of the class lab: what it counts now, its switches with their lessons, the cache rules before it, and its source.

import { useState } from 'react';
import type { ClassLabState } from '../../../../shared/model/school/class-lab.ts';
import type { ShopState, ShopSwitch } from '../../../../shared/model/school/shop.ts';
import { formatShopFigure, LIVE_SHOP_FIGURES, shopWords } from '../../../../shared/views/school/shop-words.ts';
import { ButtonLink, CopyButton, AsyncActionButton } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { MetricTile } from '../../../components/MetricTile.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { LayoutColumns, Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { EmptyState, Notice, StreamLoader } from '../../../components/States.tsx';
import { href, useRoute } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useUi } from '../../../stores/ui-store.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { NginxCacheRulesEditor } from './NginxCacheRulesEditor.tsx';
import { LatencyChart } from './LatencyChart.tsx';
import { ShopSwitchLesson } from './ShopSwitchLesson.tsx';
import { LoadTestPanel } from './load/LoadTestPanel.tsx';
import { ShopSourceViewer } from './ShopSourceViewer.tsx';
import { ShopFeatureSwitches } from './ShopFeatureSwitches.tsx';
import en from './en.json';

const HEALTHS = { ok: 'healthy', failing: 'critical', silent: 'unknown' } as const;

export function ShopTab() {
  const t = useWords(en);
  const stream = useStream('classLab.watch', {});
  const shop = stream.data?.status === 'ready' ? stream.data.shop : null;
  // A link that is about the rules shows them first: at the end of this long page nobody finds them.
  const isAboutRules = useRoute().parameters['show'] === 'rules';
  const builtMs = stream.data?.builtMs ?? null;
  const rules = shop?.cacheRulesFile && (
    <NginxCacheRulesEditor key={builtMs} file={shop.cacheRulesFile} builtMs={builtMs} isOpen={isAboutRules} />
  );
  const actions = shop && (
    <>
      <Code className="self-center">{shop.url}</Code>
      <CopyButton text={shop.url} kind="quiet" iconOnly />
      <AsyncActionButton isDisabled={shop.comparison?.status === 'running'} act={() => call('shop.emptyCaches', {})}>
        {t('empty')}
      </AsyncActionButton>
    </>
  );
  return (
    <>
      <ScreenHeader title={t('title')} subtitle={t('subtitle')} actions={actions} />
      {isAboutRules && rules}
      <StreamLoader stream={stream}>
        {(lab) => (shop ? <RunningShop shop={shop} load={lab.load} /> : <NoShop lab={lab} />)}
      </StreamLoader>
      <LoadTestPanel />
      {!isAboutRules && rules}
      <ShopSourceViewer />
    </>
  );
}

function NoShop({ lab }: { readonly lab: ClassLabState }) {
  const t = useWords(en);
  return (
    <EmptyState
      title={t(lab.status === 'building' ? 'none.building' : 'none.title')}
      text={t('none.text')}
      action={<ButtonLink href={href('school', undefined, { tab: 'lab' })}>{t('none.action')}</ButtonLink>}
    />
  );
}

function RunningShop({ shop, load }: { readonly shop: ShopState; readonly load: ClassLabState['load'] }) {
  const t = useWords(en);
  const language = useUi((ui) => ui.language);
  const [chosen, choose] = useState<ShopSwitch>(shop.comparison?.name ?? 'cache');
  const instances = (
    <ul className="row flex-wrap justify-end gap-x-16 gap-y-4">
      {shop.instances.map(({ name, version, health }) => (
        <li key={name} className="row gap-6">
          <Code>{`${name} ${version}`}</Code>
          <HealthLabel health={HEALTHS[health]}>{sayWording(shopWords(`health.${health}`))}</HealthLabel>
        </li>
      ))}
    </ul>
  );
  return (
    <>
      {shop.withoutNginx && (
        <Notice health="attention" title={t('withoutNginx')}>
          {sayWording(shop.withoutNginx)}
        </Notice>
      )}
      <Panel title={t('now')} aside={instances}>
        <div className="grid grid-cols-6 gap-16 mb-12">
          {LIVE_SHOP_FIGURES.map((name) => {
            const [value = '', unit = ''] = formatShopFigure(name, shop.recent[name], language).split(' ');
            const parts = shop.recent[name] === null ? null : { value, unit };
            return (
              <MetricTile
                key={name}
                parts={parts}
                reason={t('noRequests')}
                label={sayWording(shopWords(`figure.${name}`))}
              />
            );
          })}
        </div>
        <LatencyChart seconds={[...(load?.seconds ?? []), ...(shop.comparison?.seconds ?? [])]} marks={shop.marks} />
      </Panel>
      <LayoutColumns className="flex-none grid-cols-[minmax(0,6fr)_minmax(0,5fr)] items-start">
        <ShopFeatureSwitches shop={shop} chosen={chosen} onChoose={choose} />
        <ShopSwitchLesson name={chosen} comparison={shop.comparison} />
      </LayoutColumns>
    </>
  );
}
