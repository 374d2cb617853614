/**
 * How the operator and a node agree on browser pods. The node reports how many it wants, and the operator offers those
 * that it has started. To remove one, the operator withdraws the offer, and waits until the node no longer holds it.
 */
import Type, { type Static } from "typebox";

/** One thread drives all browsers of a node. */
export const MAX_BROWSER_PODS = 8;

/** In the settings document. Absent: the archive gets no browser pods. */
export const BrowserPodsSchema = Type.Object({
  /** `host:port` of the pods in which the node may start browsers now, by ordinal. */
  addresses: Type.Array(Type.String({ maxLength: 260 }), { maxItems: MAX_BROWSER_PODS }),
  maxPods: Type.Integer({ minimum: 1, maximum: MAX_BROWSER_PODS }),
  /** Each pod has one more browser, for single pages. */
  crawlsPerPod: Type.Integer({ minimum: 1 }),
  /** How long the node still wants a pod after it last needed it. */
  scaleDownDelayMs: Type.Integer({ minimum: 0 }),
});
export type BrowserPods = Static<typeof BrowserPodsSchema>;

/** In the status of the admin port. Both are numbers of pods, counted from ordinal 0. */
export const BrowserDemandSchema = Type.Object({
  wanted: Type.Integer({ minimum: 0 }),
  /** Up to the last pod that has a browser or is still on offer. These must not be removed. */
  held: Type.Integer({ minimum: 0 }),
});
export type BrowserDemand = Static<typeof BrowserDemandSchema>;
