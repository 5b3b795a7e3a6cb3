export function isHeld(folder: string): boolean;
