// What stands where the content would be: its space while it comes, why there is nothing, what failed. And a sentence above it.

import { type ReactNode, Component, useEffect, useRef } from 'react';
import type { LucideIcon } from 'lucide-react';
import type { ErrorData } from '../../shared/errors.ts';
import type { Health } from '../../shared/model/health.ts';
import type { StreamState } from '../stores/stream-store.ts';
import { translateError, useWords, type TranslatableError } from '../words/words.ts';
import { Button, CopyButton } from './Button.tsx';
import { HealthIcon } from './Health.tsx';
import commonEn from '../words/en.json';
import { Advice } from './advice/Advice.tsx';
import { MissingBackupKey } from './advice/MissingBackupKey.tsx';

export interface SkeletonProps {
  readonly lines?: number;
  /** Block size of each line: pixels, or a length of CSS. */
  readonly height?: number | string;
}

/** The space of what is still coming, so that nothing jumps when it arrives. */
export function Skeleton({ lines = 1, height = 14 }: SkeletonProps) {
  const t = useWords(commonEn);
  return (
    <output className="stack gap-10" aria-label={t('loading')}>
      {Array.from({ length: lines }, (_, line) => (
        <div
          key={line}
          className="rounded-[5px] bg-raised animate-breathe not-first:last:w-3/5"
          style={{ blockSize: height }}
        />
      ))}
    </output>
  );
}

export interface EmptyStateProps {
  readonly title: string;
  readonly text?: ReactNode;
  readonly icon?: ReactNode;
  /** What would put something here. */
  readonly action?: ReactNode;
  readonly isError?: boolean;
  /** Stands between the text and the action. */
  readonly children?: ReactNode;
}

export function EmptyState({ title, text, icon, action, isError = false, children }: EmptyStateProps) {
  return (
    <div
      className="stack flex-1 items-center justify-center gap-8 min-h-120 p-24 text-center"
      role={isError ? 'alert' : undefined}
    >
      {icon && (
        <div className="text-muted" aria-hidden>
          {icon}
        </div>
      )}
      <p className="text-[14px] font-semibold">{title}</p>
      {text && <div className="max-w-[52ch] text-muted">{text}</div>}
      {children}
      {action && <div className="flex flex-wrap justify-center gap-8 mt-8">{action}</div>}
    </div>
  );
}

/** An AppError, or what crossed the wire of one. */
export interface DisplayableError extends TranslatableError {
  readonly details?: ErrorData['details'] | undefined;
}

export interface ErrorStateProps {
  readonly error: DisplayableError;
  readonly onRetry?: (() => void) | undefined;
  /** A second button: what else can help. */
  readonly action?: ReactNode;
}

/** What failed, what to do next, and a button that tries again where that can help. */
export function ErrorState({ error, onRetry, action }: ErrorStateProps) {
  const t = useWords(commonEn);
  const trace = error.details?.['trace'];
  const keyId = missingKeyIdOf(error);
  const { message = '', hint } = translateError(error);
  return (
    <EmptyState
      isError
      icon={<HealthIcon health="critical" decorative />}
      title={message}
      text={
        (hint || trace !== undefined) && (
          <>
            {hint && (
              <p>
                <Advice>{hint}</Advice>
              </p>
            )}
            {trace !== undefined && <p className="mt-8">{t('error.trace', { trace: String(trace) })}</p>}
          </>
        )
      }
      action={
        (onRetry || action) && (
          <>
            {onRetry && <Button onPress={onRetry}>{t('retry')}</Button>}
            {action}
          </>
        )
      }
    >
      {keyId && <MissingBackupKey keyId={keyId} onImported={onRetry} />}
    </EmptyState>
  );
}

function missingKeyIdOf({ details }: DisplayableError): string | undefined {
  const keyId = details?.['keyId'];
  return typeof keyId === 'string' ? keyId : undefined;
}

/** The same inside a form or dialog: one block above the buttons. */
export function ErrorNote({ error, onRetry }: Omit<ErrorStateProps, 'action'>) {
  const t = useWords(commonEn);
  const { message, hint } = translateError(error);
  const keyId = missingKeyIdOf(error);
  const note = useRef<HTMLDivElement>(null);
  // A dialog's buttons stay in sight while its form scrolls, so their answer may lie outside the visible part.
  useEffect(() => {
    if (note.current?.closest('[role=dialog], [role=alertdialog]')) note.current.scrollIntoView({ block: 'nearest' });
  }, [message]);
  return (
    <div
      ref={note}
      className="flex scroll-my-12 gap-10 px-12 py-10 border border-danger-line rounded-small bg-critical/8 [&>svg]:mt-3"
      role="alert"
    >
      <HealthIcon health="critical" decorative />
      <div>
        <p className="font-semibold">{message}</p>
        {hint && (
          <p className="text-muted">
            <Advice>{hint}</Advice>
          </p>
        )}
        {keyId && <MissingBackupKey keyId={keyId} onImported={onRetry} />}
      </div>
      {onRetry && (
        <div className="ms-auto shrink-0">
          <Button onPress={onRetry}>{t('retry')}</Button>
        </div>
      )}
    </div>
  );
}

export interface StreamLoaderProps<State> {
  readonly stream: StreamState<State>;
  readonly children: (data: State) => ReactNode;
  readonly onRetry?: () => void;
  /** Shown while the first state is under way; a skeleton otherwise. */
  readonly waiting?: ReactNode;
}

/**
 * What a screen shows around a stream's data. Screens never test for `undefined` themselves. Stale data loses its colour but keeps its
 * contrast: in an outage the last figures are the ones that people read.
 */
export function StreamLoader<State>({ stream, children, onRetry, waiting }: StreamLoaderProps<State>) {
  if (stream.data === undefined) {
    if (stream.error) return <ErrorState error={stream.error} onRetry={onRetry} />;
    return waiting ?? <Skeleton lines={6} height={18} />;
  }
  return (
    <div
      className="contents data-stale:*:saturate-25 data-stale:*:text-muted data-stale:*:transition-[filter] data-stale:*:duration-(--slow)"
      data-stale={stream.status !== 'live' || undefined}
    >
      {children(stream.data)}
    </div>
  );
}

const EDGES: Readonly<Record<Health, string>> = {
  healthy: 'border-s-healthy',
  attention: 'border-s-attention',
  critical: 'border-s-critical',
  unknown: 'border-s-unknown',
};

export interface NoticeProps {
  readonly title: ReactNode;
  readonly children?: ReactNode;
  readonly action?: ReactNode;
  /** Absent: it only informs. */
  readonly health?: Health;
  /** Read aloud at once. */
  readonly isUrgent?: boolean;
}

/** A sentence that stands above a screen's content, with what can be done about it. */
export function Notice({ title, children, action, health, isUrgent = false }: NoticeProps) {
  return (
    <section
      className={`row flex-wrap gap-x-14 gap-y-8 px-16 py-10 border border-line border-s-3 rounded-panel bg-panel ${health === undefined ? 'border-s-information' : EDGES[health]}`}
      role={isUrgent ? 'alert' : undefined}
    >
      {health !== undefined && <HealthIcon health={health} decorative />}
      <div className="flex-[1_1_240px] min-w-0">
        <p className="font-semibold wrap-anywhere">{title}</p>
        {children !== undefined && <div className="text-muted">{children}</div>}
      </div>
      {action}
    </section>
  );
}

const GROUNDS = {
  plain: 'border-line bg-raised [&>svg]:text-muted',
  attention: 'border-attention/40 bg-attention/14 [&>svg]:text-attention',
  critical: 'border-critical/40 bg-critical/12 [&>svg]:text-critical',
};

export interface BannerProps {
  readonly tone: keyof typeof GROUNDS;
  readonly Icon: LucideIcon;
  readonly role?: 'alert' | 'status';
  readonly children: ReactNode;
}

/** A line above every screen, for what must not be forgotten meanwhile. */
export function Banner({ tone, Icon, role, children }: BannerProps) {
  return (
    <div
      className={`row flex-none flex-wrap gap-x-10 gap-y-4 min-h-34 px-16 py-4 border-b ${GROUNDS[tone]}`}
      role={role}
    >
      <Icon size={15} className="flex-none" aria-hidden />
      {children}
    </div>
  );
}

interface ErrorBoundaryProps {
  readonly children: ReactNode;
  /** The content is tried again when this changes. */
  readonly resetKey?: unknown;
}

interface Caught {
  readonly message: string | null;
  readonly resetKey?: unknown;
}

/** Keeps a fault in drawing inside the panel, dialog or screen where it happened. Without it, React empties the whole window. */
export class ErrorBoundary extends Component<ErrorBoundaryProps, Caught> {
  override state: Caught = { message: null };

  static getDerivedStateFromError(error: unknown): Caught {
    return { message: String(error) };
  }

  static getDerivedStateFromProps({ resetKey }: ErrorBoundaryProps, state: Caught): Caught | null {
    return resetKey === state.resetKey ? null : { message: null, resetKey };
  }

  override render(): ReactNode {
    const { message } = this.state;
    return message === null ? (
      this.props.children
    ) : (
      <Fault message={message} onRetry={() => this.setState({ message: null })} />
    );
  }
}

function Fault({ message, onRetry }: { readonly message: string; readonly onRetry: () => void }) {
  const t = useWords(commonEn);
  return (
    <ErrorState
      error={{ message: t('error.title'), hint: t('error.drawing') }}
      onRetry={onRetry}
      action={
        <>
          <Button onPress={() => window.location.reload()}>{t('error.reload')}</Button>
          <CopyButton kind="quiet" label={t('error.copy')} text={message} />
        </>
      }
    />
  );
}
