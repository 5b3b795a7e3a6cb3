// Playwright's reporter for main.ts, which is its parent process: it is told of each file of stories as that ends.

import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Reporter, Suite, TestCase, TestError, TestResult } from 'playwright/types/testReporter';
import type { Result } from './report.ts';

export type StoriesMessage =
  | { readonly files: number }
  | { readonly file: string; readonly results: readonly Result[]; readonly tookMs: number };

const fileOf = (test: TestCase): string => relative('.', test.location.file).replaceAll('\\', '/');
const tell = (message: StoriesMessage): void => void process.send!(message);
const reasonOf = ({ stack, message }: TestError): string => stripVTControlCharacters(stack ?? message ?? '');

export default class Stories implements Reporter {
  #files = new Map<string, TestCase[]>();

  onBegin(_config: unknown, suite: Suite): void {
    this.#files = Map.groupBy(suite.allTests(), fileOf);
    tell({ files: this.#files.size });
  }

  onTestEnd(test: TestCase): void {
    const file = fileOf(test);
    const tests = this.#files.get(file)!;
    if (tests.some(({ results }) => results.length === 0 || results[0]!.duration < 0)) return;
    const tookMs = tests.reduce((sum, { results }) => sum + results[0]!.duration, 0);
    tell({ file, tookMs, results: tests.map((each) => ({ file, name: each.title, ...outcomeOf(each.results[0]!) })) });
  }

  onError(error: TestError): void {
    const result = {
      file: 'test/e2e',
      name: 'outside of its stories',
      status: 'failed',
      reason: reasonOf(error),
    } as const;
    tell({ files: 1 });
    tell({ file: result.file, tookMs: 0, results: [result] });
  }

  printsToStdio(): boolean {
    return true;
  }
}

function outcomeOf({ status, errors, annotations }: TestResult): Pick<Result, 'status' | 'reason'> {
  if (status === 'passed') return { status };
  // Only its text crosses from the worker.
  const unavailable = /^Unavailable: (.*)/.exec(errors[0]?.message ?? '')?.[1];
  if (unavailable !== undefined) return { status: 'skipped', reason: unavailable };
  if (status !== 'skipped') return { status: 'failed', reason: errors.map(reasonOf).join('\n') };
  const skip = annotations.find(({ type }) => type === 'skip');
  return { status, reason: skip?.description ?? 'a story before it failed' };
}
