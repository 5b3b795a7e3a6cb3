// Writes what is new on the boards into the history: their events, and the addresses of their servers.

import { formatAddress } from '../../../../shared/address.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import type { Fleet } from '../../../fleet/fleet.ts';
import type { HistoryFile } from '../history-file.ts';

export function createFleetEventRecorder(fleet: Fleet): (file: HistoryFile, profileIds: Iterable<string>) => void {
  /** The newest event of each connection that is on disk. */
  const writtenMs = new Map<string, number>();
  /** As on disk. */
  const names = new Map<string, string>();

  /** The board keeps the newest 200. */
  function writeEvents(file: HistoryFile, profileId: string, { events }: FleetState): void {
    const known = writtenMs.get(profileId) ?? 0;
    const news = Object.values(events).filter(({ atMs }) => atMs >= known);
    if (news.length === 0) return;
    file.addEvents(profileId, news);
    writtenMs.set(profileId, Math.max(...news.map(({ atMs }) => atMs)));
  }

  /** A node may move to another address, and keeps its history. */
  function writeNames(file: HistoryFile, profileId: string, { redisNodes, mongoMembers }: FleetState): void {
    for (const [subject, row] of [...Object.entries(redisNodes), ...Object.entries(mongoMembers)]) {
      const name = formatAddress(row);
      const key = `${profileId} ${subject}`;
      if (names.get(key) === name) continue;
      file.name(profileId, subject, name);
      names.set(key, name);
    }
  }

  return (file, profileIds) => {
    for (const profileId of profileIds) {
      const reading = fleet.sessionOf(profileId)?.fleet.get().state;
      if (reading === undefined) continue;
      writeEvents(file, profileId, reading);
      writeNames(file, profileId, reading);
    }
  };
}
