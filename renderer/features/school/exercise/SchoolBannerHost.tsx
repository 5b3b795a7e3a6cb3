// The place of the strips in the shell. Most consoles never hold a class: neither their code nor their streams are loaded until a class lab
// runs, or the course has seen an exercise under way.

import { useEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { lazyComponent } from '../../../lazy-component.tsx';
import { useStream } from '../../../stores/use-stream.ts';
import { CLASS_LAB_PROFILE } from '../../../../shared/model/places/class-lab-profile.ts';

const Strip = lazyComponent(async () => (await import('./ExerciseStrip.tsx')).ExerciseStrip);
const Message = lazyComponent(async () => (await import('../class/MessageStrip.tsx')).MessageStrip);

const woken = createStore<boolean>(() => false);

export function useEnableSchoolBanners(isWorking: boolean): void {
  useEffect(() => {
    if (isWorking) woken.setState(true);
  }, [isWorking]);
}

export function SchoolBannerHost() {
  const hasLab = useStream('profiles.watch', {}, ({ data }) => data?.profiles[CLASS_LAB_PROFILE] !== undefined);
  if (!(useStore(woken) || hasLab)) return null;
  return (
    <>
      <Strip />
      <Message />
    </>
  );
}
