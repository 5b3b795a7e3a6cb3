// Tells a process from a later one with the same pid, by the time it started. Before you signal a process that you did not start, ask
// `isProcessAlive`: it is true only when that is certain. Before you take over from one that ended, ask `mayProcessBeAlive`: it is false only when that
// is certain.

import { z } from 'zod';
import { isProcessRunning, processStartToken } from '../platform/process-table.ts';

/** `started`: what tells that process from others with its pid, in the system's own form. Empty if the system does not tell. */
export const ProcessIdentity = z.strictObject({ pid: z.number().int().positive(), started: z.string() });
export type ProcessIdentity = z.infer<typeof ProcessIdentity>;

/** Undefined when there is no such process, only the remains of one, or one whose start is hidden from us. */
export function processIdentityOf(pid: number): ProcessIdentity | undefined {
  const started = processStartToken(pid);
  return started === undefined ? undefined : { pid, started };
}

/** Stands in where a record of the process is lost. It never counts as alive. */
export const NO_PROCESS: ProcessIdentity = { pid: 1, started: 'unknown' };

let own: ProcessIdentity | undefined;

export function ownProcessIdentity(): ProcessIdentity {
  return (own ??= processIdentityOf(process.pid) ?? { pid: process.pid, started: '' });
}

/** Certainly that process, and it lives. */
export function isProcessAlive({ pid, started }: ProcessIdentity): boolean {
  return isProcessRunning(pid, started) === true;
}

/** False when that process is certainly gone. Where no start can be compared, the pid alone decides. */
export function mayProcessBeAlive({ pid, started }: ProcessIdentity): boolean {
  if (started === NO_PROCESS.started) return false;
  if (pid === process.pid && started !== '' && ownProcessIdentity().started !== '')
    return started === ownProcessIdentity().started;
  return isProcessRunning(pid, started) ?? isPidTaken(pid);
}

/** Signals exactly this process, if it still is the one meant. */
export function signalProcess(identity: ProcessIdentity, name: NodeJS.Signals): void {
  if (!isProcessAlive(identity)) return;
  try {
    process.kill(identity.pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

function isPidTaken(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
