// What the Redis nodes of a set were set to: shown and copied, never applied from here.

import { useEffect, useState } from 'react';
import type { AppError } from '../../../shared/errors.ts';
import type { RedisSettingsInBackup } from '../../../shared/model/backup.ts';
import { aclFileText, redisConfFileText } from '../../../shared/backups/redis-files.ts';
import { describeRedisSettingsAge } from '../../../shared/backups/users/backed-up-users.ts';
import { formatSlotRanges } from '../../../shared/slots.ts';
import { Dialog } from '../../components/Dialog.tsx';
import { HealthLabel } from '../../components/Health.tsx';
import { Disclosure } from '../../components/Screen.tsx';
import { ErrorNote, Skeleton } from '../../components/States.tsx';
import { Code, TextFileViewer } from '../../components/Code.tsx';
import { sayWording, useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import en from './en.json';
import styles from './RedisSettingsDialog.module.css';

export interface RedisSettingsDialogProps {
  readonly setId: string;
  readonly onClose: () => void;
}

export function RedisSettingsDialog({ setId, onClose }: RedisSettingsDialogProps) {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const [nodes, setNodes] = useState<readonly RedisSettingsInBackup[]>();
  const [error, setError] = useState<AppError>();

  useEffect(() => {
    let isCurrent = true;
    call('backups.redisSettings', { profileId, setId }).then(
      (read) => isCurrent && setNodes(read),
      (failure: unknown) => isCurrent && setError(toAppError(failure)),
    );
    return () => {
      isCurrent = false;
    };
  }, [profileId, setId]);

  return (
    <Dialog title={t('settings.title')} isOpen onClose={onClose} size="large">
      <div className={styles.nodes}>
        <p>{t('settings.text')}</p>
        {nodes?.[0] && (
          <HealthLabel health={nodes[0].changedUsers?.length === 0 ? 'healthy' : 'attention'}>
            {sayWording(describeRedisSettingsAge(nodes[0]))}
          </HealthLabel>
        )}
        {error && <ErrorNote error={error} />}
        {nodes === undefined && !error && <Skeleton lines={6} height={18} />}
        {nodes?.map((each, index) => (
          <Disclosure
            key={each.node}
            isOpen={index === 0}
            summary={
              <>
                <Code>{each.node}</Code> <Code className={styles.quiet!}>{formatSlotRanges(each.ranges)}</Code>
              </>
            }
          >
            <Settings of={each} />
          </Disclosure>
        ))}
      </div>
    </Dialog>
  );
}

function Settings({ of: { settings } }: { readonly of: RedisSettingsInBackup }) {
  const t = useWords(en);
  if (settings === null) return <p className={styles.quiet}>{t('settings.before')}</p>;
  const { users, configuration, leftOut } = settings;
  return (
    <div className={styles.files}>
      {leftOut.length > 0 && (
        <p className={styles.quiet}>
          {t('settings.leftOut')} <Code className={styles.names!}>{leftOut.join(', ')}</Code>
        </p>
      )}
      {users === null ? (
        <p className={styles.quiet}>{t('settings.noUsers')}</p>
      ) : (
        <TextFileViewer name="users.acl" content={aclFileText(users)} />
      )}
      {configuration === null ? (
        <p className={styles.quiet}>{t('settings.noConfiguration')}</p>
      ) : (
        <TextFileViewer name="redis.conf" content={redisConfFileText(configuration)} />
      )}
    </div>
  );
}
