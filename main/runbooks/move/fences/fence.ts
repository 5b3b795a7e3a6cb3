// A fence keeps the applications from writing to one side of a move, and lets Marsad pass. It is kept on the servers, with the mark of its owner.

/** `partly`: a node or a user is without it. `lifted`: it is marked, and yet lets writes pass, which no restart brings about. */
export type FenceState = 'closed' | 'partly' | 'lifted' | 'open';

/** When it has ended, nothing of it is under way on the servers. */
export type Closing = (withinMs: number, signal?: AbortSignal) => Promise<void>;

export interface Fence {
  /** A write block that somebody else has set counts as open. */
  read(): Promise<FenceState>;
  /** Does all that need not happen during the pause, and returns the rest. Both are safe to repeat. */
  prepareToClose(): Promise<Closing>;
  prepareToOpen(): Promise<() => Promise<void>>;
  /** Makes the present state outlast a restart. Returns the servers on which it does not. */
  persist(): Promise<readonly string[]>;
}

const CLOSE_MS = 30_000;

export async function closeFence(fence: Fence): Promise<void> {
  await (
    await fence.prepareToClose()
  )(CLOSE_MS);
  await fence.persist();
}

export async function openFence(fence: Fence): Promise<void> {
  await (
    await fence.prepareToOpen()
  )();
  await fence.persist();
}
