// The profiles of both labs as one list: the fleet follows the class lab as it follows the demo's.

import { CLASS_LAB_PROFILE } from '../../shared/model/school/class-lab.ts';
import { isSame } from '../../shared/wire/same.ts';
import type { LabProfile } from '../fleet/profiles/lab-profile.ts';
import type { ClassLab } from './class-lab.ts';

/** While a shape is built or restored the profile is gone, so that no session outlives the servers it knew. */
export function withClassLab(demo: LabProfile, classLab: ClassLab): LabProfile {
  const profile = () => classLab.state.get().state.profile;
  const awaited = () => (classLab.state.get().state.status === 'building' ? CLASS_LAB_PROFILE : null);
  return {
    awaited,
    profiles: () => [...demo.profiles(), profile()].filter((one) => one !== null),
    secrets: () => ({ ...demo.secrets?.(), ...(profile() && { [CLASS_LAB_PROFILE]: classLab.secrets() }) }),
    onChange(listener) {
      let known = [profile(), awaited()];
      const stops = [
        demo.onChange(listener),
        classLab.state.subscribe(() => {
          const now = [profile(), awaited()];
          if (isSame(known, now)) return;
          known = now;
          listener();
        }),
      ];
      return () => stops.forEach((stop) => stop());
    },
  };
}
