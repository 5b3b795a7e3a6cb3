// Every command loads the engine, and few need all of its services.

type AsyncMethods<Service> = Record<keyof Service, (...given: never[]) => Promise<unknown>>;

/** Stands for a service whose methods are all asynchronous, and opens it at the first call. */
export function lazyService<Service extends AsyncMethods<Service>>(open: () => Promise<Service>): Service {
  let opened: Promise<Service> | undefined;
  const call =
    (name: keyof Service) =>
    async (...given: never[]) =>
      (await (opened ??= open()))[name](...given);
  // With a `then`, `await` would take it for a promise.
  return new Proxy({}, { get: (_, name) => (name === 'then' ? undefined : call(name as keyof Service)) }) as Service;
}
