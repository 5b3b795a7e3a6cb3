// A damaged audit log is said on every screen until somebody has dealt with it.

import { FileWarning } from 'lucide-react';
import { ButtonLink } from '../../components/Button.tsx';
import { Banner } from '../../components/States.tsx';
import { useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useStream } from '../../stores/use-stream.ts';
import en from './en.json';

export function AuditBanner() {
  const t = useWords(en);
  const fault = useStream('audit.watch', { isLocal: true }, ({ data }) => data?.log.fault);
  if (!fault) return null;
  return (
    <Banner tone="critical" Icon={FileWarning} role="alert">
      <strong>{t('banner.title')}</strong>
      <span className="flex-1">{t(`fault.${fault.kind}`, { number: fault.number })}</span>
      <ButtonLink href={href('audit')}>{t('banner.open')}</ButtonLink>
    </Banner>
  );
}
