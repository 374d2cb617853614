/** Decides where the node's replay is worse than pywb's. Pure. */

export interface Replayed {
  /** False for an error of the archive itself. */
  readonly isCapture: boolean;
  /** 0 if the response could not be read. */
  readonly status: number;
  readonly type: string;
  /** Without the content coding. */
  readonly body: Buffer;
  /** Of a redirect. */
  readonly target: string;
}

/** What a page and its frames show. */
export interface Shown {
  readonly words: readonly string[];
  /** Visible and decoded. */
  readonly images: number;
  /** Paths of the captures that loaded. Hosts differ between replay modes, and queries between visits. */
  readonly resources: readonly string[];
  /** Why the page could not be read. */
  readonly failure?: string;
}

const MAX_QUOTED_WORDS = 20;

/** Removes the archive's part of a replay URL. */
export function originalUrl(url: string): string {
  return url.replace(/^(?:https?:\/\/[^/]+)?\/[\w-]+\/\d{14}(?:[a-z]+_)?\//, "");
}

/** Every difference counts, unless pywb has no capture to show. */
export function responseDifference(ours: Replayed, pywb: Replayed): string | undefined {
  if (!pywb.isCapture) return undefined;
  const parts = (["status", "type", "target"] as const)
    .filter((field) => ours[field] !== pywb[field])
    .map((field) => `${field} ${ours[field]} (pywb: ${pywb[field]})`);
  if (!ours.body.equals(pywb.body)) parts.push(bodyDifference(ours.body, pywb.body));
  return parts.length === 0 ? undefined : parts.join(", ");
}

function bodyDifference(ours: Buffer, pywb: Buffer): string {
  if (!ours.subarray(0, pywb.length).equals(pywb.subarray(0, ours.length))) {
    return `other body of ${ours.length} bytes (pywb: ${pywb.length})`;
  }
  return `body ends ${Math.abs(ours.length - pywb.length)} bytes ${ours.length > pywb.length ? "later" : "earlier"}`;
}

export function pageLosses(ours: Shown, pywb: Shown): readonly string[] {
  if (ours.failure !== undefined) return [`failed: ${ours.failure}`];
  const lacking = (field: "words" | "resources") => {
    const found = new Set(ours[field]);
    return pywb[field].filter((item) => !found.has(item));
  };
  const words = lacking("words");
  return [
    ...(words.length > 0 ? [`lacks ${words.length} words: ${words.slice(0, MAX_QUOTED_WORDS).join(" ")}`] : []),
    ...(ours.images < pywb.images ? [`shows ${ours.images} images (pywb: ${pywb.images})`] : []),
    ...lacking("resources").map((url) => `does not load ${url}`),
  ];
}
