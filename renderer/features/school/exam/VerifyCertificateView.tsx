// Checks the file of a certificate against a key that does not come from that file.

import { useState } from 'react';
import { FileTrigger } from 'react-aria-components';
import { MAX_CERTIFICATE_PDF_BYTES } from '../../../../shared/model/school/certificate.ts';
import { Button } from '../../../components/Button.tsx';
import { TextField } from '../../../components/Field.tsx';
import { NameValueList } from '../../../components/MetricTile.tsx';
import { LayoutColumn, Panel } from '../../../components/Screen.tsx';
import { ErrorNote, Notice, Skeleton } from '../../../components/States.tsx';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import en from './en.json';

export function VerifyCertificateView() {
  const t = useWords(en);
  const [key, setKey] = useState('');
  const [chosen, setChosen] = useState<{ readonly file: File; readonly turn: number }>();
  return (
    <LayoutColumn>
      <Panel>
        <div className="stack gap-14">
          <TextField code label={t('check.key')} help={t('check.key.help')} value={key} onChange={setKey} />
          <div className="row gap-10">
            <FileTrigger
              acceptedFileTypes={['application/pdf', '.pdf']}
              onSelect={(files) => files?.[0] && setChosen({ file: files[0], turn: (chosen?.turn ?? 0) + 1 })}
            >
              <Button kind="primary">{t('check.choose')}</Button>
            </FileTrigger>
            <bdi className="truncate">{chosen?.file.name}</bdi>
          </div>
        </div>
      </Panel>
      {chosen &&
        (chosen.file.size > MAX_CERTIFICATE_PDF_BYTES ? (
          <Notice health="critical" isUrgent title={t('check.tooLarge')} />
        ) : (
          <Checked key={chosen.turn} file={chosen.file} publicKey={key.trim()} />
        ))}
    </LayoutColumn>
  );
}

function Checked({ file, publicKey }: { readonly file: File; readonly publicKey: string }) {
  const t = useWords(en);
  const { data, error } = useAnswer(publicKey, async (signal) => {
    const pdf = btoa(
      Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte)).join(''),
    );
    return call('certificate.check', { pdf, publicKey: publicKey || null }, { signal });
  });
  if (error) return <ErrorNote error={error} />;
  if (!data) return <Skeleton lines={3} height={22} />;
  const { verdict, words, facts } = data;
  const health = verdict === 'valid' ? 'healthy' : verdict === 'unknown-key' ? 'unknown' : 'critical';
  return (
    <>
      <Notice health={health} isUrgent title={sayWording(words)} />
      {facts.length > 0 && (
        <Panel title={t('check.signed')}>
          <NameValueList facts={facts.map(({ label, value }) => [sayWording(label), sayWording(value)])} />
        </Panel>
      )}
    </>
  );
}
