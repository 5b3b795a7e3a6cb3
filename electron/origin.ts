// The address of our own page, the only origin the shell trusts, and who may speak to the engine from there.

export const CONSOLE_URL_SCHEME = 'marsad';
export const CONSOLE_ORIGIN = `${CONSOLE_URL_SCHEME}://console`;
export const CONSOLE_START_URL = `${CONSOLE_ORIGIN}/index.html`;

// Who may speak to the engine: the main frame of our own page, and nobody else. Apart from the shell, so that it can be tried
// without one.

/** The part of Electron's WebFrameMain that decides. */
export interface BrowserFrame {
  readonly url: string;
}

/** `senderFrame` is null when the frame has gone since it spoke. */
export function isTrustedSenderFrame<F extends BrowserFrame>(senderFrame: F | null, mainFrame: F): boolean {
  return senderFrame !== null && senderFrame === mainFrame && senderFrame.url.startsWith(`${CONSOLE_ORIGIN}/`);
}
