// Hands a document to the browser as a download. It never leaves the machine.

import type { ExportedDocument } from '../../../shared/model/run.ts';

export function downloadDocument({ fileName, mediaType, encoding, content }: ExportedDocument): void {
  const data = encoding === 'base64' ? base64ToBytes(content) : content;
  downloadBlob(new Blob([data], { type: mediaType }), fileName);
}

export function downloadBlob(blob: Blob, fileName: string): void {
  const address = URL.createObjectURL(blob);
  const link = document.createElement('a');
  link.href = address;
  link.download = fileName;
  link.click();
  // The download reads the address after this turn of the event loop.
  setTimeout(() => URL.revokeObjectURL(address), 60_000);
}

export function base64ToBytes(base64: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}
