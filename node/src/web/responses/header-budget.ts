/**
 * Keeps the headers of replay within what proxies accept. By default nginx answers 502 if the status line and headers of
 * a response exceed 4 KiB (`proxy_buffer_size`). Pure.
 */

export type Header = readonly [name: string, value: string];

/** The rest of 4 KiB is for the status line and the headers that every response has. */
export const PROXY_BUDGET_BYTES = 4_096 - 768;
/** Peers connect without such a proxy, and their HTTP client accepts 16 KiB. */
export const PEER_BUDGET_BYTES = 15 * 1_024;

/** What is kept first. `required` headers are sent even if they exceed the budget. */
const NEEDS = ["required", "important", "optional"] as const;

export interface WantedHeader {
  /** One byte for each character. */
  readonly header: Header;
  readonly need: (typeof NEEDS)[number];
}

const OMITTED = "X-Archive-Omitted-Headers";
const OMITTED_BYTES = bytesOf([OMITTED, "1000000"]);

export function needed(need: WantedHeader["need"], headers: readonly Header[]): WantedHeader[] {
  return headers.map((header) => ({ header, need }));
}

/** Leaves out the longest of the least needed headers, and says how many. The others keep their order. */
export function withinBudget(wanted: readonly WantedHeader[], budgetBytes = PROXY_BUDGET_BYTES): Header[] {
  const all = wanted.map(({ header }) => header);
  if (all.reduce((sum, header) => sum + bytesOf(header), 0) <= budgetBytes) return all;
  const ranked = wanted.toSorted(
    (a, b) => NEEDS.indexOf(a.need) - NEEDS.indexOf(b.need) || bytesOf(a.header) - bytesOf(b.header),
  );
  let leftBytes = budgetBytes - OMITTED_BYTES;
  const kept = new Set<WantedHeader>();
  for (const one of ranked) {
    if (one.need !== "required" && bytesOf(one.header) > leftBytes) continue;
    leftBytes -= bytesOf(one.header);
    kept.add(one);
  }
  const sent = wanted.filter((one) => kept.has(one)).map(({ header }) => header);
  return kept.size === wanted.length ? sent : [...sent, [OMITTED, String(wanted.length - kept.size)]];
}

/** Whether a URL leaves room for the other required headers of a redirect. */
export function fitsHeader(url: string): boolean {
  return url.length <= PROXY_BUDGET_BYTES - 500;
}

function bytesOf([name, value]: Header): number {
  return name.length + value.length + ": \r\n".length;
}
