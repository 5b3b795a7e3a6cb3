// Makes the lab ready for an attempt, and quiet after it.

import { FIRST_SHOP_SETTINGS } from '../../../shared/model/school/shop.ts';
import type { TemplateValues } from '../../runbook-files/wording.ts';
import { perform, Switches } from './acts.ts';
import type { Grounds } from './grounds.ts';
import { BUILT, isLabOf, placeholdersOf } from './placeholders.ts';
import { variantOf, type CurrentAttempt } from './record.ts';

/** Resolves with the places. The clients run before anything breaks, as they do in life. */
export async function prepareExercise(current: CurrentAttempt, grounds: Grounds): Promise<TemplateValues> {
  const { file, seed, startedMs: sinceMs } = current;
  if (file.lab === undefined) return {};
  const { shape, switches, load } = file.lab;
  await grounds.continuous.turnOff(); // its store goes with the lab
  await grounds.lab.build(shape);
  await grounds.continuous.turnOff(); // a lab that was stopped has left it on
  await grounds.alerts.clear();
  if (switches !== undefined) await grounds.lab.setSwitches(Switches.parse(switches));
  if (load !== undefined) await grounds.lab.startLoad(load);
  const { servers, builtMs } = await grounds.lab.state();
  const places: TemplateValues = Object.assign(
    { [BUILT]: String(builtMs) },
    ...servers.map((server) => placeholdersOf(server.name, server)),
  );
  const actions = [...(file.faults ?? []), ...(variantOf(current)?.faults ?? []), ...(file.steps[0]?.first ?? [])];
  return perform(actions, { grounds, seed, sinceMs, places });
}

/** The servers stay, to be looked at, without the faults and switches of the exercise. A lab that somebody has built since is not touched. */
export async function tidy({ file, places }: CurrentAttempt, grounds: Grounds): Promise<void> {
  if (file.lab === undefined || !isLabOf(places, await grounds.lab.state())) return;
  if (file.lab.load !== undefined) await grounds.lab.stopLoad();
  await grounds.lab.undo();
  await grounds.continuous.turnOff();
  if (file.lab.switches !== undefined) await grounds.lab.setSwitches(FIRST_SHOP_SETTINGS.switches);
}
