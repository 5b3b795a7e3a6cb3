// What the visitors of the shop ask for, as a seeded sequence: the same seed brings the same requests. It is no part of the shop's process.

import type { ShopTrafficMix } from '../../../shared/model/school/shop.ts';
import { createSeededRandom, type SeededRandom } from '../../lab/sample/random.ts';
import {
  SAMPLE_PRODUCT_CATEGORIES,
  sampleCustomerId,
  sampleDocumentCounts,
  sampleProductId,
} from '../../lab/sample/sample-shape.ts';

export interface ShopVisit {
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly path: string;
  /** To be sent as JSON. */
  readonly body?: object;
}

export interface ShopVisitOptions {
  readonly mix: ShopTrafficMix;
  readonly seed: number;
  /** The size of the lab's sample. */
  readonly documents: number;
  /** The exponent of Zipf's law. 0: all products are alike. The higher, the more visits go to the first few. */
  readonly skew?: number | undefined;
}

const USUAL_SKEW = 1.2;
const SEARCHED = ['lamp', 'chair', 'kettle', 'puzzle', 'mirror'];

type Kind = 'product' | 'classic' | 'list' | 'orders' | 'summary' | 'bestsellers' | 'search' | 'order' | 'price';

/** Of a hundred visits. */
const MIXES: Readonly<Record<ShopTrafficMix, Readonly<Partial<Record<Kind, number>>>>> = {
  everyday: { product: 62, list: 14, orders: 12, summary: 3, bestsellers: 1, search: 1, order: 6, price: 1 },
  browsing: { product: 75, list: 15, bestsellers: 10 },
  products: { product: 100 },
  classics: { classic: 100 },
  repricing: { product: 60, list: 30, price: 10 },
  lists: { list: 100 },
  orders: { orders: 100 },
  summaries: { summary: 100 },
  bestsellers: { bestsellers: 100 },
  searching: { search: 100 },
  checkout: { order: 100 },
};

/** Each call of the result gives the next request. */
export function createShopVisitGenerator({
  mix,
  seed,
  documents,
  skew = USUAL_SKEW,
}: ShopVisitOptions): () => ShopVisit {
  const dice = createSeededRandom(seed);
  const { products, users } = sampleDocumentCounts(documents);
  const rank = zipf(products, skew, dice);
  const product = (): string => sampleProductId(rank());
  const regular = (): string => sampleCustomerId(dice.skewed(users));
  const get = (path: string): ShopVisit => ({ method: 'GET', path });
  const visits: Record<Kind, () => ShopVisit> = {
    product: () => get(`/api/products/${product()}`),
    // From the other end of the catalogue, which new prices hardly ever reach.
    classic: () => get(`/api/products/${sampleProductId(products - 1 - rank())}`),
    list: () => get(`/api/categories/${dice.pick(SAMPLE_PRODUCT_CATEGORIES)}?page=${1 + dice.skewed(3)}`),
    orders: () => get(`/api/customers/${regular()}/orders`),
    summary: () => get(`/api/customers/${regular()}/summary`),
    bestsellers: () => get('/api/bestsellers'),
    search: () => get(`/api/search?for=${dice.pick(SEARCHED)}`),
    order: () => ({
      method: 'POST',
      path: '/api/orders',
      body: {
        customerId: sampleCustomerId(dice.integer(0, users - 1)),
        productId: product(),
        quantity: dice.integer(1, 3),
      },
    }),
    price: () => ({
      method: 'PUT',
      path: `/api/products/${product()}/price`,
      body: { price: dice.integer(5, 900) },
    }),
  };
  const urn = Object.entries(MIXES[mix]).flatMap(([kind, share]) => Array<Kind>(share).fill(kind as Kind));
  return () => visits[dice.pick(urn)]();
}

/** Draws 0 ≤ n < count, each with the weight 1 ÷ (n + 1) ^ skew. */
function zipf(count: number, skew: number, dice: SeededRandom): () => number {
  let total = 0;
  const upTo = Float64Array.from({ length: count }, (_, index) => (total += (index + 1) ** -skew));
  return () => {
    const drawn = dice.next() * total;
    let [low, high] = [0, count - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (upTo[middle]! < drawn) low = middle + 1;
      else high = middle;
    }
    return low;
  };
}
