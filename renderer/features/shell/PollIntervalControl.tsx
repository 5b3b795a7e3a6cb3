// How often the servers are read, and whether they are: the figure in the top bar that says how much to trust all others.

import { useState } from 'react';
import {
  Dialog,
  DialogTrigger,
  Heading,
  ListBox,
  ListBoxItem,
  Popover,
  Button,
  type ButtonProps,
} from 'react-aria-components';
import { Check } from 'lucide-react';
import { Code } from '../../components/Code.tsx';
import { FORM_FIELD_CLASSES } from '../../components/Field.tsx';
import { HealthIcon } from '../../components/Health.tsx';
import { MENU_CLASSES } from '../../components/Menu.tsx';
import { formatLocalisedDuration } from '../../words/format.ts';
import { useWords } from '../../words/words.ts';
import { useNow } from '../../stores/now-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { saveSettings, useSettings } from './use-settings.ts';
import en from './en.json';

const INTERVALS_MS = [250, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000];

export function PollIntervalControl({ profileId }: { readonly profileId: string }) {
  const t = useWords(en);
  const [isOpen, setOpen] = useState(false);
  const settings = useSettings();
  const { status, sinceMs, tookMs } = useStream('fleet.watch', { profileId }, (stream) => ({
    status: stream.status,
    sinceMs: stream.sinceMs,
    tookMs: isOpen ? stream.data?.clock.tookMs : undefined,
  }));
  const intervalMs = settings?.pollIntervalMs ?? 1_000;
  const choices = INTERVALS_MS.includes(intervalMs)
    ? INTERVALS_MS
    : [...INTERVALS_MS, intervalMs].sort((a, b) => a - b);
  return (
    <DialogTrigger isOpen={isOpen} onOpenChange={setOpen}>
      <TopBarChip>
        <span className="sr-only">{t('live.label')}</span>
        {status === 'live' && (
          <>
            <span className="text-muted">{t('live.live')}</span>
            <Code>{formatLocalisedDuration(intervalMs)}</Code>
          </>
        )}
        {status === 'connecting' && <span className="text-muted">{t('live.connecting')}</span>}
        {(status === 'stale' || status === 'failed') && (
          <>
            <HealthIcon health="attention" decorative />
            <span>{t('live.stale')}</span>
            <StaleFor sinceMs={sinceMs} />
          </>
        )}
      </TopBarChip>
      <Popover className={`${MENU_CLASSES.popover} w-260 p-14`}>
        <Dialog className="outline-none">
          <Heading slot="title" className="mb-8 text-body font-semibold">
            {t('live.title')}
          </Heading>
          <ListBox
            aria-label={t('live.title')}
            className="outline-none"
            selectionMode="single"
            disallowEmptySelection
            autoFocus="first"
            selectedKeys={[String(intervalMs)]}
            onSelectionChange={(keys) => {
              const [key] = keys === 'all' ? [] : [...keys];
              if (key !== undefined) saveSettings({ pollIntervalMs: Number(key) });
              setOpen(false);
            }}
          >
            {choices.map((each) => (
              <ListBoxItem
                key={each}
                id={String(each)}
                className={FORM_FIELD_CLASSES.option}
                textValue={formatLocalisedDuration(each)}
              >
                {({ isSelected }) => (
                  <>
                    {t('live.every', { interval: each })}
                    {isSelected && <Check size={14} aria-hidden />}
                  </>
                )}
              </ListBoxItem>
            ))}
          </ListBox>
          <p className="small mt-8">{t('live.help')}</p>
          {tookMs !== undefined && <p className="small mt-8">{t('live.took', { took: tookMs })}</p>}
        </Dialog>
      </Popover>
    </DialogTrigger>
  );
}

function StaleFor({ sinceMs }: { readonly sinceMs: number }) {
  const nowMs = useNow();
  return <Code>{formatLocalisedDuration(Math.max(0, Math.floor((nowMs - sinceMs) / 1_000) * 1_000))}</Code>;
}

/** The small controls of the top bar. */
export function TopBarChip({
  className = 'px-10 border-line-strong',
  ...props
}: ButtonProps & { readonly className?: string }) {
  return (
    <Button
      {...props}
      className={`row flex-none gap-8 min-h-30 py-3 border rounded-small bg-transparent text-[12px] font-medium whitespace-nowrap cursor-pointer transition-colors data-hovered:bg-raised data-pressed:bg-raised aria-expanded:bg-raised ${className}`}
    />
  );
}
