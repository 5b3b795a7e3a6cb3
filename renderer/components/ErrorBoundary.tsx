// Keeps a fault in drawing inside the panel, dialog or screen where it happened. Without it, React empties the whole window.

import { Component, type ReactNode } from 'react';
import { useWords } from '../words/words.ts';
import commonEn from '../words/en.json';
import { ErrorState } from './States.tsx';
import { Button, CopyButton } from './Button.tsx';

interface ErrorBoundaryProps {
  readonly children: ReactNode;
  /** The content is tried again when this changes. */
  readonly resetKey?: unknown;
}

interface Caught {
  readonly message: string | null;
  readonly resetKey?: unknown;
}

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
