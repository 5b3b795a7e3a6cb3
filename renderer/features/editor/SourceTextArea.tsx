// The text with its line numbers; lines with a fault are marked there. A plain text area: it is the one editor every screen
// reader and keyboard knows, and Tab leaves it.

import { useRef, type KeyboardEvent, type RefObject } from 'react';
import type { RunbookFileProblem } from '../../../shared/model/runs/runbook-file.ts';

export interface SourceTextAreaProps {
  readonly label: string;
  readonly source: string;
  readonly onChange: (source: string) => void;
  readonly problems: readonly Pick<RunbookFileProblem, 'line'>[];
  readonly area?: RefObject<HTMLTextAreaElement | null>;
  readonly describedBy: string;
}

export function SourceTextArea({ label, source, onChange, problems, area, describedBy }: SourceTextAreaProps) {
  const gutter = useRef<HTMLDivElement>(null);
  const faulty = new Set(problems.map(({ line }) => line));
  const count = source.split('\n').length;
  return (
    <div className="flex flex-1 min-h-160 bg-background font-code text-[12.5px] leading-[20px]" dir="ltr">
      <div
        className="flex-none h-0 min-h-full py-10 ps-12 pe-8 overflow-hidden text-muted text-end select-none"
        ref={gutter}
        aria-hidden
      >
        {Array.from({ length: count }, (_, index) => (
          <span key={index} className={`block min-w-[3ch] ${faulty.has(index + 1) ? 'font-title text-critical' : ''}`}>
            {faulty.has(index + 1) && '● '}
            {index + 1}
          </span>
        ))}
      </div>
      <textarea
        ref={area}
        className="flex-1 min-w-0 px-8 py-10 border-0 border-s border-line bg-transparent leading-[inherit] [tab-size:2] resize-none -outline-offset-2"
        aria-label={label}
        aria-invalid={problems.length > 0}
        aria-describedby={describedBy}
        spellCheck={false}
        autoCapitalize="off"
        autoComplete="off"
        wrap="off"
        value={source}
        onChange={(event) => onChange(event.currentTarget.value)}
        onKeyDown={keepIndent}
        onScroll={(event) => {
          if (gutter.current) gutter.current.scrollTop = event.currentTarget.scrollTop;
        }}
      />
    </div>
  );
}

/** A new line begins where the one before it did. */
function keepIndent(event: KeyboardEvent<HTMLTextAreaElement>): void {
  if (event.key !== 'Enter' || event.shiftKey || event.ctrlKey || event.metaKey || event.nativeEvent.isComposing)
    return;
  const { value, selectionStart } = event.currentTarget;
  const line = value.slice(value.lastIndexOf('\n', selectionStart - 1) + 1, selectionStart);
  const indent = /^ */.exec(line)![0];
  if (indent === '') return;
  event.preventDefault();
  document.execCommand('insertText', false, `\n${indent}`); // the one way that keeps the undo history
}

/** Puts the cursor where a problem is, and brings it into sight. */
export function moveCursorToProblem(area: HTMLTextAreaElement, { line, column }: RunbookFileProblem): void {
  const lines = area.value.split('\n');
  const before = lines.slice(0, line - 1).reduce((sum, each) => sum + each.length + 1, 0);
  const at = before + column - 1;
  area.focus();
  area.setSelectionRange(at, at + (/^[\w.-]+/.exec(area.value.slice(at))?.[0].length ?? 0));
  area.scrollTop = Math.max(0, (line - 4) * (area.scrollHeight / lines.length));
}
