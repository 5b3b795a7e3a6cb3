// Lets a person say that a key family is a cache. It asks first, because the advice that follows lets those keys go.

import { useState } from 'react';
import type { KeyFamilyName } from '../../../shared/contract/redis/cache-advice.ts';
import { Button } from '../../components/Button.tsx';
import { Dialog } from '../../components/Dialog.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { call } from '../../rpc/connection.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import commonEn from '../../words/en.json';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export interface MarkCacheButtonProps {
  readonly family: KeyFamilyName;
  readonly onMarked: () => void;
  /** The row names the family already. */
  readonly isInRow?: boolean;
}

export function MarkCacheButton({ family, onMarked, isInRow = false }: MarkCacheButtonProps) {
  const t = useWords(en);
  const common = useWords(commonEn);
  const onProfile = useShownProfileId();
  const [isAsking, setIsAsking] = useState(false);
  const { pattern } = family;
  const close = (): void => setIsAsking(false);
  const mark = (): void => {
    call('redis.markCache', { onProfile, family, isCache: true }).then(close).then(onMarked, showErrorToast);
  };
  return (
    <>
      <Button kind={isInRow ? 'quiet' : 'plain'} aria-haspopup="dialog" onPress={() => setIsAsking(true)}>
        {isInRow ? t('mark') : t('mark.named', { pattern })}
      </Button>
      {isAsking && (
        <Dialog
          title={t('mark.title', { pattern })}
          isOpen
          onClose={close}
          size="small"
          footer={
            <>
              <Button kind="quiet" onPress={close}>
                {common('cancel')}
              </Button>
              <Button kind="primary" onPress={mark}>
                {t('mark.yes')}
              </Button>
            </>
          }
        >
          <p>{t('mark.body')}</p>
        </Dialog>
      )}
    </>
  );
}
