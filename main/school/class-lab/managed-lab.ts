// The class lab as the engine sees it: one more lab, whose machines Marsad controls itself.

import { isJsonEqual } from '../../../shared/wire/same.ts';
import type { ManagedLab } from '../../features/feature.ts';
import type { LabControl } from '../../runbooks/engine/runbook.ts';
import type { ClassLab } from './class-lab.ts';
import { LAB_REPLICA_SET_NAME } from './shapes.ts';
import { CLASS_LAB_PROFILE } from '../../../shared/model/places/class-lab-profile.ts';

/** While a shape is built or restored the profile is gone, so that no session outlives the servers it knew. */
export function asManagedLab(lab: ClassLab): ManagedLab {
  const now = () => lab.state.get().state;
  const awaited = () => (now().status === 'building' ? CLASS_LAB_PROFILE : null);
  return {
    awaited,
    profiles: () => [now().profile].filter((one) => one !== null),
    secrets: () => ({ ...(now().profile && { [CLASS_LAB_PROFILE]: lab.secrets() }) }),
    // Every build begins without a backup, and the board must be quiet until somebody breaks something.
    mayLackBackups: ({ id, environment }) => id === CLASS_LAB_PROFILE && environment === 'lab',
    builtMs: (profileId) => (profileId === CLASS_LAB_PROFILE ? now().builtMs : null),
    undoneMs: (profileId) => (profileId === CLASS_LAB_PROFILE ? now().undoneMs : undefined),
    isScratch: (profileId, namespace) => profileId === CLASS_LAB_PROFILE && namespace.includes('.lesson_'),
    controlOf: ({ id }) => (id === CLASS_LAB_PROFILE && now().shape === 'single' ? labControl(lab) : undefined),
    onChange(listener) {
      let known = [now().profile, awaited()];
      return lab.state.subscribe(() => {
        const current = [now().profile, awaited()];
        if (isJsonEqual(known, current)) return;
        known = current;
        listener();
      });
    },
  };
}

function labControl(lab: ClassLab): LabControl {
  return {
    replicaSetName: LAB_REPLICA_SET_NAME,
    places: () => lab.call('road', 'places'),
    restart: (kind, as) => lab.call('road', 'restart', kind, as),
    startApp: (name) => lab.call('tier', 'add', name),
    async switchApp(name, uses) {
      await lab.call('road', 'follow');
      await lab.call('tier', 'switchTo', name, uses);
    },
    async follow() {
      await lab.call('road', 'follow');
      await lab.call('tier', 'follow');
    },
  };
}
