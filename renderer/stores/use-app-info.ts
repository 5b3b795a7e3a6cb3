// What the engine says of itself: version, folders, where secrets are kept. Each component that shows it asks whenever a connection opens.

import { useEffect, useState } from 'react';
import { useStore } from 'zustand';
import type { AppInfo } from '../../shared/contract/app.ts';
import { showErrorToast } from '../components/toasts.ts';
import { call, engineConnectionStore } from '../rpc/connection.ts';

export function useAppInfo(): AppInfo | undefined {
  const [info, setInfo] = useState<AppInfo>();
  const isOpen = useStore(engineConnectionStore, ({ status }) => status === 'open');
  useEffect(() => {
    if (isOpen) call('app.info', {}).then(setInfo, showErrorToast);
  }, [isOpen]);
  return info;
}
