// The places of an attempt: `{redis-1.address}` for each server, and `{old}` for one that the seed picked.

import { hash } from 'node:crypto';
import { formatAddress } from '../../../shared/address.ts';
import type { ClassLabState, ClassLabServer } from '../../../shared/model/school/class-lab.ts';
import type { Wording } from '../../../shared/text.ts';
import { appError } from '../../kit/app-error.ts';
import { clusterReading } from '../../runbooks/readings/cluster-reading.ts';
import { mongoReading } from '../../steps/shared-reading.ts';
import type { BilingualMarkdown } from '../../runbooks/files/format.ts';
import {
  fillWordingTemplate,
  placeholdersIn,
  toBilingualWording,
  type TemplateValues,
} from '../../runbooks/files/wording.ts';
import type { ExerciseCheckContext } from './lab-readings.ts';

export const LAB_SERVER_NAME_PATTERN = /^(?:(?:redis|sentinel|mongo|app)-\d|nginx)$/;
export const REPLICA_SELECTOR_PATTERN = /^replica-of ([a-z][a-z0-9-]*)$/;

/** Kept among the places, under a name that no file can write. */
export const LAB_BUILD_TIME_PLACEHOLDER = '#built';

/** False where somebody has stopped, restored or rebuilt the lab since: its faults are gone, and that repairs nothing. */
export function isSameLabBuild(places: TemplateValues, { status, builtMs }: ClassLabState): boolean {
  return status === 'ready' && places[LAB_BUILD_TIME_PLACEHOLDER] === String(builtMs);
}

export function serverPlaceholders(name: string, server: Pick<ClassLabServer, 'name' | 'address'>): TemplateValues {
  return { [name]: server.name, [`${name}.address`]: server.address };
}

/** The same seed and `salt` give the same order on every machine. */
export function shuffled<Item>(items: readonly Item[], seed: number, salt: string): readonly Item[] {
  return items
    .map((item, index) => ({ item, rank: hash('sha256', `${seed}/${salt}/${index}`) }))
    .toSorted((a, b) => (a.rank < b.rank ? -1 : 1))
    .map(({ item }) => item);
}

/** `what`: a server's name, a role, or `replica-of <place>`. Throws `not_found`. */
export async function pickExerciseServer(
  what: string,
  look: ExerciseCheckContext,
  places: TemplateValues,
  seed: number,
): Promise<ClassLabServer> {
  const addresses = await addressesOf(what, look, places);
  const fitting = look.lab.servers.filter(
    ({ name, kind, address }) => name === what || (what === 'app' && kind === 'app') || addresses.includes(address),
  );
  if (fitting.length === 0) throw appError('not_found', 'school.no-server', { what });
  return fitting[seed % fitting.length]!;
}

async function addressesOf(
  what: string,
  look: ExerciseCheckContext,
  places: TemplateValues,
): Promise<readonly string[]> {
  if (what === 'mongo-primary' || what === 'mongo-secondary') {
    const { members } = await mongoReading(await look.context());
    const state = what === 'mongo-primary' ? 'PRIMARY' : 'SECONDARY';
    return Object.values(members).flatMap((member) => (member.state === state ? [formatAddress(member)] : []));
  }
  const [, place] = REPLICA_SELECTOR_PATTERN.exec(what) ?? [];
  if (place === undefined && what !== 'redis-primary' && what !== 'redis-replica') return [];
  const nodes = Object.values((await clusterReading(await look.context())).nodes);
  const primary = nodes.find((node) => formatAddress(node) === places[`${place}.address`]);
  return nodes
    .filter((node) => (place === undefined ? `redis-${node.role}` === what : node.primary === primary?.id))
    .map(formatAddress);
}

/** A place that is made later shows as three dots, unless it stands in brackets that hold only places: those are left out. */
export function fillExerciseText(words: BilingualMarkdown, places: TemplateValues): Wording {
  const known = (text: string): string =>
    text.replaceAll(/ \(`?\{([\w.-]+)\}`?(?:[,،] `?\{[\w.-]+\}`?)*\)/g, (all, name: string) =>
      Object.hasOwn(places, name) ? all : '',
    );
  const { en, ar } = toBilingualWording(words);
  const wording = { en: known(en), ar: known(ar) };
  const open = placeholdersIn(wording.en + wording.ar).map((name) => [name, '…']);
  return fillWordingTemplate(wording, { ...Object.fromEntries(open), ...places });
}
