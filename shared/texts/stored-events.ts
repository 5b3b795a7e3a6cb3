// The history and the incidents of every release store an event as its title alone. This is the one place that decodes it.

import type { Text } from '../text.ts';
import type { FleetEventKind } from './texts.ts';

interface StoredEvent {
  readonly title: Text;
}

export interface EventFacts {
  readonly server?: string;
  readonly primary?: string;
  readonly replica?: string;
  /** The rest is of a slow command or query. */
  readonly tookMs?: number;
  readonly command?: string;
  readonly operation?: string;
  readonly namespace?: string;
  readonly plan?: string;
  readonly sender?: string;
  readonly examined?: number;
  readonly returned?: number;
}

export const eventKindOf = ({ title }: StoredEvent): FleetEventKind =>
  title.key.slice('event.'.length) as FleetEventKind;

export const eventFactsOf = ({ title }: StoredEvent): EventFacts => title.values ?? {};
