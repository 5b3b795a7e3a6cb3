// What a plan changes, with the old value above the new one.

import type { Plan, RunbookInfo } from '../../../shared/model/run.ts';
import type { Text } from '../../../shared/text.ts';
import { sayText, useWords } from '../../words/words.ts';
import { HighlightedMongoshValue } from './HighlightedMongoshValue.tsx';
import en from './en.json';

const LINE = 'flex gap-10 px-10 py-4 no-underline whitespace-pre-wrap wrap-anywhere';

export function PlannedValueDiff({ plan, texts }: { readonly plan: Plan; readonly texts: RunbookInfo['texts'] }) {
  const t = useWords(en);
  const shown = (text: Text, value = text.values?.['value']) =>
    typeof value === 'string' ? (
      <code dir="ltr" className="min-w-0 **:text-inherit">
        <HighlightedMongoshValue text={value} />
      </code>
    ) : (
      <span>{sayText(text, texts)}</span>
    );
  return (
    <ul className="stack gap-8" aria-label={t('changes')}>
      {plan.changes.map(({ where, now, after, seen }, index) => {
        // The sample of a bulk change has its values there.
        const sample = seen?.values ?? {};
        return (
          <li key={index} className="border border-line rounded-small overflow-hidden">
            <p className="px-10 py-4 bg-raised wrap-anywhere">
              <code dir="ltr">{String(sample['id'] ?? where)}</code>
            </p>
            {now.key !== 'now.absent' && (
              <del className={`${LINE} bg-critical/10`}>
                <span className="flex-none w-56">{t('before')}</span>
                {shown(seen ?? now, sample['before'])}
              </del>
            )}
            <ins className={`${LINE} ${after.key === 'after.gone' ? '' : 'bg-healthy/10'}`}>
              <span className="flex-none w-56">{t('after')}</span>
              {shown(after, sample['after'])}
            </ins>
          </li>
        );
      })}
    </ul>
  );
}
