// A search among deleted documents or keys in words, for the screen and the terminal.

import type { DeletedValuesTarget } from '../contract/timeline.ts';
import type { DeletedValue, DeletedValues } from '../model/revert.ts';
import type { Text } from '../text.ts';
import { viewText } from '../views/view.ts';

export function describeDeletedValues({ found, fromMs, cutShort }: DeletedValues, of: DeletedValuesTarget): Text {
  if (found.length === 0) return cutShort ? viewText('deleted.noneYet') : viewText('deleted.none', { fromMs });
  return viewText('pattern' in of ? 'deleted.found.keys' : 'deleted.found.documents', { found: found.length, fromMs });
}

/** Why the list may lack some. */
export function deletedValuesWarnings({ cutShort, fromMs, gaps }: DeletedValues): readonly Text[] {
  return [
    ...(cutShort ? [viewText(`deleted.cut.${cutShort}`, { fromMs })] : []),
    ...gaps.map((gap) => viewText('revert.history.gap', { ...gap })),
  ];
}

export function describeDeletion({ operation }: DeletedValue): Text {
  return operation === 'delete' || operation === 'drop' || operation === 'expiry'
    ? viewText(`deleted.by.${operation}`)
    : viewText('deleted.by.command', { command: operation });
}

export function whyNotBroughtBack({ existsNow, revert }: DeletedValue): Text | null {
  if (existsNow) return viewText('deleted.existsNow');
  return Object.keys(revert).length === 0 ? viewText('deleted.expired') : null;
}
