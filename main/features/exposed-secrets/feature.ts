// Passwords of databases that lie open on this machine.

import { exposedSecretsContract } from '../../../shared/contract/exposed-secrets.ts';
import type { Feature } from '../feature.ts';

export const feature: Feature<typeof exposedSecretsContract> = {
  contract: exposedSecretsContract,
  async start({ clock }) {
    const { scanForExposedSecrets } = await import('./look-around.ts');
    return { 'secrets.exposed': () => scanForExposedSecrets(clock.now()) };
  },
};
