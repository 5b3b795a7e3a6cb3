// A page of metrics. prom-client writes it: names, labels and escapes of its format are not ours to get right.

import { Counter, Gauge, Registry } from 'prom-client';
import type { PrometheusScrapeResponse } from '../../../shared/contract/metrics.ts';

type Labels = Readonly<Record<string, string>>;

export interface MetricsPageBuilder {
  /** `help`: required of names of our own. What is not known is left out. A name that ends in `_total` counts up. */
  put(metric: string, value: number | null | undefined, labels?: Labels, help?: string): void;
  print(): Promise<PrometheusScrapeResponse>;
}

export function createMetricsPageBuilder(): MetricsPageBuilder {
  const registry = new Registry();
  const metrics = new Map<string, (labels: Labels, value: number) => void>();

  function add(name: string, help: string, labelNames: string[]): (labels: Labels, value: number) => void {
    const about = { name, help, labelNames, registers: [registry] };
    if (!name.endsWith('_total')) {
      const gauge = new Gauge(about);
      return (labels, value) => gauge.set(labels, value);
    }
    const counter = new Counter(about);
    return (labels, value) => counter.inc(labels, value);
  }

  return {
    put(metric, value, labels = {}, help = metric) {
      if (typeof value !== 'number' || !Number.isFinite(value)) return;
      const write = metrics.get(metric) ?? add(metric, help, Object.keys(labels));
      metrics.set(metric, write);
      write(labels, value);
    },
    print: async () => ({ contentType: registry.contentType, text: await registry.metrics() }),
  };
}
