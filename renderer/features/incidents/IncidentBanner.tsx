// An open incident, seen from every screen, with its age and the way to it.

import { Siren } from 'lucide-react';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { ButtonLink } from '../../components/Button.tsx';
import { Banner } from '../../components/States.tsx';
import { sayText, useWords } from '../../words/words.ts';
import { href, useRoute } from '../../route.ts';
import { useStream } from '../../stores/use-stream.ts';
import en from './en.json';

export function IncidentBanner() {
  const t = useWords(en);
  const route = useRoute();
  const incidents = useStream('incidents.watch', {}, ({ data }) => data?.incidents);
  const open = Object.values(incidents ?? {})
    .filter(({ closedMs }) => closedMs === null)
    .sort((a, b) => (a.severity < b.severity ? -1 : a.severity > b.severity ? 1 : b.declaredMs - a.declaredMs));
  // Its own screen says it larger.
  const [incident, ...others] = open.filter(({ id }) => !(route.screen === 'incidents' && route.id === id));
  if (incident === undefined) return null;
  const { id, title, severity, phase, declaredMs } = incident;
  return (
    <Banner tone={severity <= 'SEV2' ? 'critical' : 'attention'} Icon={Siren} role="status">
      <span className="truncate flex-1 min-w-0">
        <strong>{t('banner.open', { severity, title })}</strong>{' '}
        <span className="text-muted">
          <RelativeTime atMs={declaredMs} lasting /> ·{' '}
          {t('banner.phase', { phase: sayText({ key: `incident.phase.${phase}` }) })}
        </span>
      </span>
      {others.length > 0 && <a href={href('incidents')}>{t('banner.more', { count: others.length })}</a>}
      <ButtonLink href={href('incidents', id)}>{t('banner.show')}</ButtonLink>
    </Banner>
  );
}
