// The caches before the site: what its addresses answered, beside the rules. Opening the tab asks the site nothing.

import { useState } from 'react';
import type { AppError } from '../../../../shared/errors.ts';
import { CDN_RULES, type CdnAudit } from '../../../../shared/model/web/cdn.ts';
import type { WebsiteConfig } from '../../../../shared/model/places/site.ts';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { Code, TextFileViewer } from '../../../components/Code.tsx';
import { NameValueList } from '../../../components/MetricTile.tsx';
import { HelpLink } from '../../../components/HelpLink.tsx';
import { Disclosure, Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { EmptyState, ErrorNote, Skeleton } from '../../../components/States.tsx';
import { href } from '../../../route.ts';
import { call, toAppError } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useSelectedProfileRow, useShownProfileId } from '../../../stores/profile-store.ts';
import { useWords } from '../../../words/words.ts';
import { openProfileEditor } from '../../profiles/use-chosen-profile.ts';
import { RequireSiteUrls } from '../RequireSiteUrls.tsx';
import { CdnAuditResult } from './CdnAuditResult.tsx';
import en from './en.json';

export function CdnTab() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  return (
    <RequireSiteUrls header={<ScreenHeader title={t('title')} subtitle={t('subtitle')} />}>
      {(site) => <Audited key={`${profileId} ${JSON.stringify(site)}`} profileId={profileId} site={site} />}
    </RequireSiteUrls>
  );
}

interface SiteProps {
  readonly profileId: string;
  readonly site: WebsiteConfig;
}

function Audited({ profileId, site }: SiteProps) {
  const t = useWords(en);
  const row = useSelectedProfileRow();
  const latest = useAnswer(profileId, (signal) => call('cdn.latest', { profileId }, { signal }));
  const [made, setMade] = useState<CdnAudit>();
  const [failure, setFailure] = useState<AppError>();
  const [isRunning, setRunning] = useState(false);
  const run = (): void => {
    setRunning(true);
    setFailure(undefined);
    call('cdn.audit', { profileId })
      .then(setMade, (error: unknown) => setFailure(toAppError(error)))
      .finally(() => setRunning(false));
  };
  const [audit, error] = [made ?? latest.data, failure ?? (made ? undefined : latest.error)];
  return (
    <>
      <ScreenHeader
        title={t('title')}
        subtitle={t('subtitle')}
        actions={
          <>
            <HelpLink task="check-cache-headers" />
            {row?.fromLab === false && (
              <Button aria-haspopup="dialog" onPress={() => openProfileEditor(row.profile)}>
                {t('edit')}
              </Button>
            )}
            <Button kind="primary" onPress={run} isPending={isRunning}>
              {t(isRunning ? 'running' : 'run')}
            </Button>
          </>
        }
      />
      {error && <ErrorNote error={error} />}
      {audit === undefined && !error && <Skeleton lines={4} height={22} />}
      {audit === null && (
        <Panel>
          <EmptyState title={t('none')} text={t('none.text')} />
        </Panel>
      )}
      {audit && <CdnAuditResult audit={audit} />}
      <div className="grid grid-cols-[minmax(0,3fr)_minmax(0,2fr)] items-start gap-14">
        <Rules profileId={profileId} />
        <Purging site={site} />
      </div>
    </>
  );
}

function Rules({ profileId }: Pick<SiteProps, 'profileId'>) {
  const t = useWords(en);
  const { data, error } = useAnswer(profileId, (signal) => call('cdn.files', { profileId }, { signal }));
  return (
    <Panel title={t('rules')}>
      <div className="stack gap-10">
        <NameValueList
          facts={CDN_RULES.map(({ name, path, seconds }) => [
            t(`rule.${name}`),
            <Code key={name}>{`${path} → ${seconds === 0 ? 'no-cache' : `max-age=${seconds}`}`}</Code>,
          ])}
        />
        {error && <ErrorNote error={error} />}
        {data &&
          (['worker', 'nginx'] as const).map((kind) => (
            <Disclosure key={kind} summary={t(`files.${kind}`)}>
              <div className="stack gap-10">
                {data[kind].map((file) => (
                  <TextFileViewer key={file.name} {...file} />
                ))}
              </div>
            </Disclosure>
          ))}
      </div>
    </Panel>
  );
}

function Purging({ site: { nginxCache, cloudflareZone } }: Pick<SiteProps, 'site'>) {
  const t = useWords(en);
  const isKnown = nginxCache !== undefined || cloudflareZone !== undefined;
  return (
    <Panel title={t('purge')} aside={<HelpLink task="purge-a-cache" />}>
      <p className="text-muted">{t(isKnown ? 'purge.text' : 'purge.none')}</p>
      <div className="flex flex-wrap gap-10 mt-12 empty:hidden">
        {nginxCache && <ButtonLink href={href('runbooks', 'cdn.purge-nginx')}>{t('purge.nginx')}</ButtonLink>}
        {cloudflareZone && (
          <ButtonLink href={href('runbooks', 'cdn.purge-cloudflare')}>{t('purge.cloudflare')}</ButtonLink>
        )}
      </div>
    </Panel>
  );
}
