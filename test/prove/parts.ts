// A proof in parts. A part is a file in the proof's folder that exports `prove`; other files there are what parts share.
// `--only faults` runs one part, and `--only exercises/redis` gives the part a pattern of its own.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { joined, unlessUnavailable, formatTable, type ProofResult, type Prove } from './proof.ts';

export const partsIn =
  (name: string): Prove =>
  async (count, { only = '', ...options } = {}) => {
    const folder = join(import.meta.dirname, name);
    const parts = readdirSync(folder)
      .filter((file) => file.endsWith('.ts'))
      .filter((file) => /^export (?:const|async function) prove\b/m.test(readFileSync(join(folder, file), 'utf8')))
      .map((file) => file.slice(0, -'.ts'.length));
    const [pattern = '', inside] = only.split(/\/(.*)/);
    // A whole name means that part alone, also where it begins another name.
    const chosen = parts.includes(pattern) ? [pattern] : parts.filter((part) => new RegExp(pattern).test(part));
    if (chosen.length === 0) return { rows: [], closing: `The parts are ${parts.join(', ')}.`, holds: false };
    const results: ProofResult[] = [];
    for (const part of chosen) {
      try {
        const loaded = (await import(`./${name}/${part}.ts`)) as { readonly prove: Prove };
        results.push(
          await unlessUnavailable(part, () => loaded.prove(count, { ...options, ...(inside && { only: inside }) })),
        );
      } catch (error) {
        results.push({
          rows: [[part, String(error)]],
          closing: `The part "${part}" did not come to its end.`,
          holds: false,
        });
      }
      const { rows, closing, holds } = results.at(-1)!;
      if (chosen.length > 1 && holds !== null)
        console.error(`${part}: ${closing}${holds ? '' : `\n${formatTable(rows)}`}`);
    }
    return joined(results);
  };
