// Streams in components: users of the same stream and input share one store, which closes when the last one leaves.

import { useEffect } from 'react';
import { shallow } from 'zustand/shallow';
import { useStoreWithEqualityFn } from 'zustand/traditional';
import type { RpcRequestOf, StreamStateOf, StreamName } from '../../shared/contract/index.ts';
import { createStreamStore, type StreamState, type StreamStore } from './stream-store.ts';

const stores = new Map<string, StreamStore<unknown>>();

/** Of streams nobody uses now, so many keep their last state: a page that is open for weeks sees thousands of runs. */
const MAX_UNUSED = 30;

/** The shared store of a stream; made on first use. */
export function streamStore<K extends StreamName>(name: K, input: RpcRequestOf<K>): StreamStore<StreamStateOf<K>> {
  const key = `${name} ${JSON.stringify(input)}`;
  let store = stores.get(key);
  if (!store) {
    const unused = [...stores].filter(([, each]) => !each.isUsed());
    for (const [old] of unused.slice(0, -MAX_UNUSED)) stores.delete(old);
    store = createStreamStore(name, input) as StreamStore<unknown>;
    stores.set(key, store);
  }
  return store as StreamStore<StreamStateOf<K>>;
}

/**
 * What `selector` takes from a stream; the component renders again when that changes (compared shallowly).
 * The stream is open as long as a component uses it.
 */
export function useStream<K extends StreamName, Selected = StreamState<StreamStateOf<K>>>(
  name: K,
  input: RpcRequestOf<K>,
  selector?: (stream: StreamState<StreamStateOf<K>>) => Selected,
): Selected {
  const stream = streamStore(name, input);
  useEffect(() => stream.acquire(), [stream]);
  const select = selector ?? ((state: StreamState<StreamStateOf<K>>) => state as Selected);
  return useStoreWithEqualityFn(stream.store, select, shallow);
}
