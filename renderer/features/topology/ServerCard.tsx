// What every card of the topology is: a link to more about it, with its health, its address, its role, and a line of words. A server that
// is silent stays: faded where nothing is known, red where it is down.

import type { ReactNode } from 'react';
import type { Health } from '../../../shared/model/health.ts';
import type { RedisNode } from '../../../shared/model/redis.ts';
import { Code } from '../../components/Code.tsx';
import { HealthIcon, Tag } from '../../components/Health.tsx';
import { LabServerName } from './LabServerName.tsx';

const PRESENCES: Readonly<Record<RedisNode['presence'], string>> = {
  live: 'bg-raised',
  unread: 'bg-raised',
  late: 'bg-raised text-muted',
  // Opaque, because cards glide over each other.
  down: 'bg-[color-mix(in_srgb,var(--critical)_14%,var(--panel))] ring-2 ring-critical ring-inset',
  gone: 'border-dashed text-muted',
};

const SIZES = {
  line: 'justify-center px-10 py-4',
  usual: 'gap-3 px-12 py-7',
};

export interface ServerCardProps {
  readonly href: string;
  readonly health: Health;
  /** Shortened where it is long; `title` has it whole. */
  readonly name: string;
  readonly title?: string;
  readonly presence?: RedisNode['presence'];
  readonly isSelected?: boolean;
  /** Its role, and the name under which a tag that moves to another card is known (use-moves.ts). */
  readonly tag?: ReactNode;
  readonly tagName?: string | undefined;
  readonly id?: string;
  /** Of its border, while it is well. */
  readonly colour?: string | undefined;
  /** `line`: for large clusters. */
  readonly size?: keyof typeof SIZES;
  readonly children: ReactNode;
}

export function ServerCard({
  href,
  health,
  name,
  title,
  presence,
  isSelected = false,
  tag,
  tagName,
  id,
  colour,
  size = 'usual',
  children,
}: ServerCardProps) {
  const edge =
    presence === 'down' || health === 'critical'
      ? 'var(--critical)'
      : health === 'attention'
        ? 'var(--attention)'
        : colour;
  return (
    <a
      data-presence={presence}
      className={`stack relative min-w-0 border border-line-strong rounded-small transition duration-(--slow) hover:bg-hover aria-[current]:outline-2 outline-focus outline-offset-1 ${SIZES[size]} ${PRESENCES[presence ?? 'live']}`}
      href={href}
      aria-current={isSelected || undefined}
      title={title}
      data-card={id}
      style={edge === undefined ? undefined : { borderColor: edge }}
    >
      <span className="row flex-wrap gap-x-8 gap-y-2 min-w-0">
        <HealthIcon health={health} />
        <LabServerName address={title ?? name} />
        {/* On one line with the mark; the tag goes below a long name. In a narrow shard the card's place tells its role. */}
        <Code className="min-w-0 max-w-[calc(100%-20px)] overflow-hidden font-semibold text-ellipsis">{name}</Code>
        {tag !== undefined && (
          <span className={`inline-flex ${size === 'line' ? '@max-[200px]/shard:sr-only' : ''}`} data-tag={tagName}>
            <Tag>{tag}</Tag>
          </span>
        )}
      </span>
      {children}
    </a>
  );
}
