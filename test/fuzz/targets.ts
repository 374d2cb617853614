/** Every parser of untrusted input has a target here; each is loaded alone, so that only its code is watched. */
import type { FuzzTarget } from "./target.ts";

export interface TargetPlace {
  /** Processor time in `npm run fuzz` and in full-size tests, seconds. Coverage of small parsers saturates much earlier. */
  readonly seconds: number;
  readonly load: () => Promise<FuzzTarget>;
}

const SMALL_SECONDS = 120;

export const TARGETS = {
  reader: { seconds: 600, load: async () => (await import("./targets/reader.ts")).reader },
  text: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/text.ts")).text },
  url: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/url.ts")).url },
  query: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/query.ts")).query },
  cdx: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/cdx.ts")).cdx },
  documents: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/documents.ts")).documents },
  fields: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/fields.ts")).fields },
  peers: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/peers.ts")).peers },
  reconcile: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/reconcile.ts")).reconcile },
  replay: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/replay.ts")).replay },
  wacz: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/wacz.ts")).wacz },
  office: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/office.ts")).office },
  legacy: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/legacy.ts")).legacy },
  pdf: { seconds: SMALL_SECONDS, load: async () => (await import("./targets/pdf.ts")).pdf },
  /** Not a real parser: proves that coverage guidance works. */
  planted: { seconds: 0, load: async () => (await import("./targets/planted.ts")).planted },
  /** Not a real parser: proves that slow inputs are found. */
  slow: { seconds: 0, load: async () => (await import("./targets/planted-slow.ts")).plantedSlow },
  /** Not real parsers: prove that hangs are found. */
  loop: { seconds: 0, load: async () => (await import("./targets/planted-hangs.ts")).plantedLoop },
  wait: { seconds: 0, load: async () => (await import("./targets/planted-hangs.ts")).plantedWait },
} as const satisfies Readonly<Record<string, TargetPlace>>;

export type TargetName = keyof typeof TARGETS;

export function isTargetName(name: string): name is TargetName {
  return Object.hasOwn(TARGETS, name);
}

/** All but the planted ones. */
export const PARSERS = (Object.keys(TARGETS) as TargetName[]).filter((name) => TARGETS[name].seconds > 0);
