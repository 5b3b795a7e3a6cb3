// Posts this console's lines about requests. The history reads back only those of other consoles, so the last line about each request is
// also kept in a file beside the ledger, which deletes old files.

import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { parsedOr } from '../../../shared/errors/discard.ts';
import { ifMissing } from '../../kit/files/missing.ts';
import { readRegularFile, replaceRegularFile } from '../../kit/files/plain-file.ts';
import type { TeamHistory } from '../../team/team-history.ts';
import type { PostedLines, RequestEnd } from './request-log.ts';

const SUFFIX = '.posted';
const PostedFile = z.object({ profileId: z.string(), line: z.string() });

export interface OwnApprovalLines {
  /** By the id of the request. */
  all(): Promise<ReadonlyMap<string, PostedLines>>;
  post(profileId: string, requestId: string, line: string): Promise<void>;
  /** Does nothing for a request that travelled as a file. */
  end(requestId: string, end: z.infer<typeof RequestEnd>['end']): Promise<void>;
}

export function openOwnApprovalLines(dataFolder: string, team: Pick<TeamHistory, 'post'>): OwnApprovalLines {
  const folder = join(dataFolder, 'approvals');
  const fileOf = (requestId: string): string => join(folder, `${requestId}${SUFFIX}`);

  async function read(requestId: string): Promise<z.infer<typeof PostedFile> | null> {
    const content = await readRegularFile(fileOf(requestId)).catch(ifMissing(null));
    return content && parsedOr(null, () => PostedFile.parse(JSON.parse(content.toString('utf8'))));
  }

  return {
    async all() {
      const found = new Map<string, PostedLines>();
      for (const name of await readdir(folder).catch(ifMissing<string[]>([]))) {
        if (!name.endsWith(SUFFIX)) continue;
        const requestId = name.slice(0, -SUFFIX.length);
        const posted = await read(requestId);
        if (posted) found.set(requestId, { profileId: posted.profileId, console: null, lines: [posted.line] });
      }
      return found;
    },
    async post(profileId, requestId, line) {
      await team.post('approval', profileId, requestId, line);
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await replaceRegularFile(fileOf(requestId), JSON.stringify({ profileId, line }));
    },
    async end(requestId, end) {
      const posted = await read(requestId);
      if (posted === null) return;
      // First, so that a spent approval is never offered again here.
      await rm(fileOf(requestId), { force: true });
      await team.post('approval', posted.profileId, requestId, JSON.stringify({ end }));
    },
  };
}
