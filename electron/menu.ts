// The native menu. The page says which screens there are and what they are called; the menu only changes the page's address.

import { ipcMain, Menu, type BrowserWindow, type MenuItemConstructorOptions } from 'electron';
import { z } from 'zod';
import { CONSOLE_START_URL, isTrustedSenderFrame } from './origin.ts';
import { setShellLanguage, t } from './words.ts';

const Screens = z
  .array(z.strictObject({ name: z.string().max(60), address: z.string().regex(/^#\/[a-z-]{1,30}$/) }))
  .max(40);
const FromPage = z.strictObject({ language: z.enum(['en', 'ar']), screens: Screens });

export function installNativeMenu(window: BrowserWindow): void {
  show(window, []);
  ipcMain.on('marsad:menu', (event, text: unknown) => {
    if (window.isDestroyed()) return;
    if (!isTrustedSenderFrame(event.senderFrame, window.webContents.mainFrame) || typeof text !== 'string') return;
    const reported = FromPage.safeParse(JSON.parse(text));
    if (!reported.success) return;
    setShellLanguage(reported.data.language);
    show(window, reported.data.screens);
  });
}

function show(window: BrowserWindow, screens: z.output<typeof Screens>): void {
  const go: MenuItemConstructorOptions[] = screens.map(({ name, address }, index) => ({
    label: escapeMenuLabel(name),
    ...(index < 9 && { accelerator: `CmdOrCtrl+${index + 1}` }),
    click: () => void window.loadURL(`${CONSOLE_START_URL}${address}`),
  }));
  const isMac = process.platform === 'darwin';
  const template: MenuItemConstructorOptions[] = [
    ...(isMac
      ? [{ role: 'appMenu' as const, submenu: items('about', '-', 'hide', 'hideOthers', 'unhide', '-', 'quit') }]
      : []),
    { label: t('file'), submenu: items(isMac ? 'close' : 'quit') },
    { label: t('edit'), submenu: items('undo', 'redo', '-', 'cut', 'copy', 'paste', 'selectAll') },
    ...(go.length > 0 ? [{ label: t('go'), submenu: go }] : []),
    { label: t('view'), submenu: items('reload', '-', 'resetZoom', 'zoomIn', 'zoomOut', '-', 'togglefullscreen') },
    { role: 'windowMenu', label: t('window'), submenu: items('minimize', 'close') },
  ];
  Menu.setApplicationMenu(Menu.buildFromTemplate(template));
}

/** In a label a single `&` marks the access key, and is not shown. */
export function escapeMenuLabel(text: string): string {
  return text.replaceAll('&', '&&');
}

type Role =
  | 'about'
  | 'hide'
  | 'hideOthers'
  | 'unhide'
  | 'quit'
  | 'close'
  | 'undo'
  | 'redo'
  | 'cut'
  | 'copy'
  | 'paste'
  | 'selectAll'
  | 'reload'
  | 'resetZoom'
  | 'zoomIn'
  | 'zoomOut'
  | 'togglefullscreen'
  | 'minimize';

/** Electron does the work of a role, but names it in English only. */
function items(...roles: readonly (Role | '-')[]): MenuItemConstructorOptions[] {
  return roles.map((role) => (role === '-' ? { type: 'separator' } : { role, label: t(`menu.${role}`) }));
}
