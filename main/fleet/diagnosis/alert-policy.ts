// When a problem raises an alert. Whatever has to last was read at least twice, so one late reply alerts nobody.

import type { AlertPolicy } from '../../../shared/model/health.ts';

export const page = (seconds: number): AlertPolicy => ({ level: 'page', lastsMs: seconds * 1000 });
export const notify = (minutes: number): AlertPolicy => ({ level: 'notify', lastsMs: minutes * 60_000 });

/** A cause is grave where one of its effects pages. */
export const AS_ITS_EFFECTS = { alert: notify(1), graveAlert: page(15) } as const;
