// What a fixture throws where this machine lacks what a test needs. The runner counts that test as skipped, and names it with the message.

export class Unavailable extends Error {
  override readonly name = 'Unavailable';
}
