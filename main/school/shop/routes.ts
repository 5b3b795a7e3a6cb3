// What a visitor can ask for, and what stands before each answer: ETag, compression and the limit.

import { performance } from 'node:perf_hooks';
import compress from '@fastify/compress';
import etag from '@fastify/etag';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { RateLimiterMemory, RateLimiterRedis, RateLimiterRes } from 'rate-limiter-flexible';
import { z } from 'zod';
import type { ShopCache, ShopCacheLookup } from './cache.ts';
import { shopHttpError, type ShopCatalogue } from './catalogue.ts';
import type { ShopContext } from './context.ts';
import type { ShopOrders } from './orders.ts';

const SEARCHES = { points: 50, duration: 1 };

const Name = z.string().min(1).max(60);
const Id = z.object({ id: Name });
const idOf = (params: unknown): string => Id.parse(params).id;
const Paging = z.object({ page: z.coerce.number().int().min(1).max(1000).default(1) });
const Search = z.object({ for: Name });
const Price = z.object({ price: z.number().positive().max(1e6) });
const Wish = z.object({ customerId: Name, productId: Name, quantity: z.int().min(1).max(100) });

export async function registerShopRoutes(
  app: FastifyInstance,
  shop: ShopContext,
  cache: ShopCache,
  catalogue: ShopCatalogue,
  orders: ShopOrders,
) {
  const { isOn } = shop;

  // ETag and compression. Both plugins stay loaded, so that a switch works while requests run.
  const wantsTag = (method: string): boolean => isOn('etag') && method === 'GET';
  app.addHook('onRequest', async ({ method, headers }) => void (wantsTag(method) || delete headers['if-none-match']));
  await app.register(etag, { weak: true });
  app.addHook('onSend', async ({ method, headers }, reply, payload) => {
    if (!wantsTag(method) || reply.statusCode >= 400) reply.removeHeader('etag');
    const leastBytes = isOn('compress-small') ? 1 : 1024;
    if (!isOn('compression') || method !== 'GET' || String(payload ?? '').length < leastBytes)
      headers['x-no-compression'] = '';
  });
  await app.register(compress, { threshold: 0, encodings: ['gzip'], zlibOptions: { level: 6 } });

  // The limit. Load is the busy share of the last second: `process.cpuUsage()` only ever grows.
  const insuranceLimiter = new RateLimiterMemory(SEARCHES);
  const limiter = new RateLimiterRedis({
    ...SEARCHES,
    storeClient: cache.redis,
    keyPrefix: 'shop:limit',
    insuranceLimiter,
  });
  let [busy, lastLook] = [0, performance.eventLoopUtilization()];
  setInterval(() => {
    [busy, lastLook] = [performance.eventLoopUtilization(lastLook).utilization, performance.eventLoopUtilization()];
  }, 1000);

  async function limit(visitor: string): Promise<void> {
    const most = SEARCHES.points * (isOn('adaptive-limit') && busy > shop.settings.busyAbove ? 0.7 : 1);
    const used: unknown = await limiter.consume(visitor).catch((over: unknown) => over);
    if (used instanceof RateLimiterRes && used.consumedPoints > most) throw shopHttpError(429, 'too-many-searches');
  }

  async function cached(reply: FastifyReply, question: ShopCacheLookup): Promise<string> {
    const { entry, level } = await cache.get(question);
    reply.type('application/json').header('x-cache-level', level);
    return entry.json;
  }

  app.get('/api/products/:id', async ({ params }, reply) => cached(reply, catalogue.product(idOf(params))));
  app.get('/api/categories/:id', async ({ params, query }, reply) =>
    cached(reply, catalogue.list(idOf(params), Paging.parse(query).page)),
  );
  app.get('/api/bestsellers', async (_, reply) => cached(reply, catalogue.bestsellers));
  app.get('/api/customers/:id/orders', async ({ params }) => catalogue.ordersOf(idOf(params)));
  app.get('/api/customers/:id/summary', async ({ params }) => catalogue.summaryOf(idOf(params)));
  app.get('/api/search', async ({ query, headers, ip }) => {
    await limit(String(headers['x-real-ip'] ?? ip));
    return catalogue.search(Search.parse(query).for);
  });
  app.put('/api/products/:id/price', async ({ params, body }) =>
    catalogue.setPrice(idOf(params), Price.parse(body).price),
  );
  app.post('/api/orders', async ({ body }, reply) => reply.code(201).send(await orders.place(Wish.parse(body))));
}
