// The places where Marsad restarts servers, as the fields of a form, and back.

import { RestartTarget, type ComposeTarget, type SystemdTarget } from '../../../../shared/model/profile.ts';
import { sshDraft, sshOf, type SshDraft, type SshProblems } from '../ssh-form.ts';

export const MANAGERS = ['compose', 'systemd'] as const;

export interface PlaceDraft {
  readonly manager: (typeof MANAGERS)[number];
  readonly units: string;
  readonly project: string;
  readonly sudo: boolean;
  readonly ssh: SshDraft;
}

export interface PlaceProblems extends SshProblems {
  readonly units?: 'units';
  readonly project?: 'project';
}

export function placeDraft(place?: SystemdTarget | ComposeTarget): PlaceDraft {
  return {
    manager: place?.manager ?? 'compose',
    units: place?.manager === 'systemd' ? place.units.join(', ') : '',
    project: place?.manager === 'compose' ? place.project : '',
    sudo: place?.sudo ?? false,
    ssh: sshDraft(place?.ssh),
  };
}

/** Problems are in the order of the drafts. */
export function restartsOf(
  drafts: readonly PlaceDraft[],
  restartsPods: boolean,
): { readonly restarts?: RestartTarget[] } | { readonly problems: readonly PlaceProblems[] } {
  const read = drafts.map(placeOf);
  const restarts = read.flatMap(({ place }) => place ?? []);
  if (restarts.length < drafts.length) return { problems: read.map(({ problems }) => problems) };
  if (restartsPods) restarts.push({ manager: 'kubernetes' });
  return restarts.length === 0 ? {} : { restarts };
}

function placeOf({ manager, units, project, sudo, ssh }: PlaceDraft): {
  readonly place?: RestartTarget;
  readonly problems: PlaceProblems;
} {
  const names = manager === 'systemd' ? { units: units.match(/[^\s,،]+/g) } : { project: project.trim() };
  const { data } = RestartTarget.safeParse({ manager, ...names, ...(sudo && { sudo }) });
  const host = sshOf(ssh);
  const problems: PlaceProblems = {
    ...(data === undefined && (manager === 'systemd' ? { units: 'units' } : { project: 'project' })),
    ...('problems' in host && host.problems),
    ...(ssh.isOn && ssh.hostKey.trim() === '' && { sshHostKey: 'sshHostKey' }),
  };
  return data && Object.keys(problems).length === 0 ? { place: { ...data, ...host }, problems } : { problems };
}
