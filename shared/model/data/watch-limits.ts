// Where a watch of Redis' commands or of a channel ends.

export const WATCH_LIMITS = {
  /** MONITOR slows a server down, and a subscriber hardly does. */
  seconds: { commands: 60, channel: 300 },
  /** Of one server. */
  readBytes: 64_000_000,
  bufferBytes: 16_000_000,
  lines: 10_000,
} as const;
