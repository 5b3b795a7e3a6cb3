export const ENGINE_FLAGS: readonly string[];
export const ENGINE_MEMORY: Readonly<Record<string, string>>;
export const HEAP_GROWTH: number;
