// What the fleet needs to know of the labs that run. They stand on a higher floor, and are handed in.

import type { Profile, Secrets } from '../../../shared/model/profile.ts';

/** The running lab, as its supervisor tells of it. */
export interface LabProfileSource {
  /** Its main one first; none where no lab runs. */
  profiles(): readonly Profile[];
  /** Of its servers that ask for a login, by the id of the profile. */
  secrets?(): Readonly<Record<string, Secrets>>;
  /** The id of one that is gone only while its servers are made anew. */
  awaited?(): string | null;
  /** True if the board is not to warn that this profile has no backup. */
  mayLackBackups?(profile: Profile): boolean;
  /** When the faults that the lab itself had made were last undone. */
  undoneMs?(profileId: string): number | undefined;
  /** True for a collection that the lab creates and drops itself, such as that of a lesson's example. */
  isScratch?(profileId: string, namespace: string): boolean;
  onChange(listener: () => void): () => void;
}

/** Several labs as one list of profiles, in the order given. */
export function mergeLabProfileSources(...labs: readonly LabProfileSource[]): LabProfileSource {
  return {
    profiles: () => labs.flatMap((lab) => lab.profiles()),
    secrets: () => Object.fromEntries(labs.flatMap((lab) => Object.entries(lab.secrets?.() ?? {}))),
    awaited: () => labs.flatMap((lab) => lab.awaited?.() ?? [])[0] ?? null,
    mayLackBackups: (profile) => labs.some((lab) => lab.mayLackBackups?.(profile)),
    undoneMs: (profileId) => labs.flatMap((lab) => lab.undoneMs?.(profileId) ?? [])[0],
    isScratch: (profileId, namespace) => labs.some((lab) => lab.isScratch?.(profileId, namespace)),
    onChange(listener) {
      const stops = labs.map((lab) => lab.onChange(listener));
      return () => stops.forEach((stop) => stop());
    },
  };
}
