// Figures for Prometheus, and for whatever speaks its format.

import { z } from 'zod';
import { defineRpcCall, EmptyInput } from './define.ts';

export interface PrometheusScrapeResponse {
  readonly contentType: string;
  readonly text: string;
}

export interface MetricsTarget {
  /** `redis://host:port` or `mongodb://host:port`: what `metrics.server` takes. */
  readonly target: string;
  readonly connection: string;
}

export const metricsContract = {
  /** What no exporter knows: what Marsad itself has found out about every connection. */
  'metrics.own': defineRpcCall<PrometheusScrapeResponse>()('read', EmptyInput),
  /** One server of an open connection, by the names that its usual exporter gives. */
  'metrics.server': defineRpcCall<PrometheusScrapeResponse>()('read', z.strictObject({ target: z.string().max(300) })),
  'metrics.targets': defineRpcCall<readonly MetricsTarget[]>()('read', EmptyInput),
};
