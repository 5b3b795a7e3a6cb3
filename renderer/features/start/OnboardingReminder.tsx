// The first steps on the board: how many are done and which is next, until all are done or somebody hides them.

import { Footprints, X } from 'lucide-react';
import { evaluateOnboardingSteps, type OnboardingStep } from '../../../shared/manual/first-steps.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { Button } from '../../components/Button.tsx';
import { showToast } from '../../components/toasts.ts';
import { href } from '../../route.ts';
import { useFleet, useSelectedProfileRow } from '../../stores/profile-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import { saveSettings, useSettings } from '../shell/use-settings.ts';
import en from './en.json';

export function OnboardingReminder() {
  const profile = useSelectedProfileRow()?.profile;
  const { isShown, show } = useOnboardingReminder(profile?.id);
  return profile && isShown ? <Reminder profile={profile} onHide={() => show(false)} /> : null;
}

function Reminder({ profile, onHide }: { readonly profile: Profile; readonly onHide: () => void }) {
  const t = useWords(en);
  const steps = useOnboardingSteps(profile);
  // What is wrong or not read, the board says by itself.
  const next = steps.find(({ state }) => state === 'open');
  if (next === undefined) return null;
  const hide = (): void => {
    onHide();
    showToast({ health: 'healthy', text: t('hidden') });
  };
  return (
    <div className="row gap-4 ps-12 pe-4 py-3 border border-line rounded-small bg-panel animate-appear">
      <a href={href('start')} className="row gap-8 min-h-30 whitespace-nowrap hover:underline">
        <Footprints size={15} aria-hidden className="text-information" />
        <span className="text-muted">{t('progress', onboardingProgress(steps))}</span>
        <span className="font-semibold">{t(`${next.name}.title`)}</span>
      </a>
      <Button kind="quiet" icon aria-label={t('hide')} onPress={hide}>
        <X size={14} aria-hidden />
      </Button>
    </div>
  );
}

export function onboardingProgress(steps: readonly OnboardingStep[]): { readonly done: number; readonly all: number } {
  return { done: steps.filter(({ state }) => state === 'done').length, all: steps.length };
}

/** Of the connection that is shown, while it is connected. */
export function useOnboardingSteps({ id: profileId, stores }: Profile): readonly OnboardingStep[] {
  return evaluateOnboardingSteps({
    profileId,
    hasStore: stores.length > 0,
    fleet: useFleet(({ data }) => data),
    backups: useStream('backups.watch', { profileId }, ({ data }) => data),
    schedules: useStream('schedules.watch', {}, ({ data }) => data),
  });
}

/** Each connection has first steps of its own. */
export function useOnboardingReminder(profileId = ''): { readonly isShown: boolean; show(isShown: boolean): void } {
  const hidden = useSettings()?.firstStepsHidden;
  const others = hidden?.filter((id) => id !== profileId) ?? [];
  return {
    isShown: hidden?.includes(profileId) === false,
    show: (isShown) => saveSettings({ firstStepsHidden: isShown ? others : [...others, profileId] }),
  };
}
