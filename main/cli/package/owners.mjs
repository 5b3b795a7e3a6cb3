// Folders that say which processes hold something: each holder is a file, named after its process and machine. A holder that has died
// holds nothing, so a crash leaves no lock behind.

import { mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';

const OWNER = `${process.pid}@${hostname()}`;

/**
 * Makes this process one of the holders, until it ends. False where the folder is missing or cannot be written.
 * @param {string} folder
 */
export function hold(folder) {
  try {
    writeFileSync(join(folder, OWNER), '');
  } catch {
    return false;
  }
  process.once('exit', () => rmSync(join(folder, OWNER), { force: true }));
  return true;
}

/** @param {string} folder */
export function isHeld(folder) {
  return ownersOf(folder).some(isAlive);
}

/**
 * A lock has one holder. It comes into place whole, so it is never without one. Throws where it cannot be written.
 * @param {string} lock
 */
export function tryLock(lock) {
  const owners = ownersOf(lock);
  if (owners.some(isAlive)) return false;
  for (const owner of owners) releaseLock(lock, owner);
  const own = `${lock}-${process.pid}`;
  mkdirSync(own, { recursive: true });
  writeFileSync(join(own, OWNER), '');
  try {
    renameSync(own, lock);
    return true;
  } catch {
    rmSync(own, { recursive: true, force: true });
    return false; // somebody else was faster
  }
}

function ownersOf(lock) {
  try {
    return readdirSync(lock);
  } catch {
    return []; // there is none
  }
}

/** Only an empty folder is removed, so never the lock of whoever came next. */
export function releaseLock(lock, owner = OWNER) {
  rmSync(join(lock, owner), { force: true });
  try {
    rmdirSync(lock);
  } catch {
    // Somebody has taken it over, or removed it.
  }
}

/** Of another machine that shares this folder nothing is known. */
function isAlive(owner) {
  const [pid, ...host] = owner.split('@');
  if (host.join('@') !== hostname()) return true;
  try {
    process.kill(Number(pid), 0);
    return true;
  } catch (error) {
    return error.code === 'EPERM';
  }
}
