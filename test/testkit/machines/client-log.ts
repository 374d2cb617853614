/** The log of `client-program.ts`, and what can be concluded from it alone. Pure. */

export interface LoggedRequest {
  readonly kind: "read" | "upload" | "takedown";
  readonly archive: string;
  /** The pod that handled the request itself. Absent for a request through a Service. */
  readonly pod?: string | undefined;
  readonly page: string;
  readonly sentMs: number;
  readonly endedMs: number;
  /** Absent if a write was acknowledged, or a read returned the page. */
  readonly failure?: string | undefined;
  /** The replicas that the response warned of. Absent without a warning. */
  readonly lacking?: readonly string[] | undefined;
  /** Of an uploaded file, as the client computed it. */
  readonly sha256?: string | undefined;
}

/** A search through the Service for a word that every page of the stock has. */
export interface Search {
  readonly kind: "search";
  readonly archive: string;
  readonly pod?: undefined;
  readonly sentMs: number;
  /** `silent`: pages are missing, and the response does not say so. */
  readonly outcome: "complete" | "partial" | "silent" | "failed";
  readonly detail?: string;
}

/** The pages that a pod shows right after it has begun to acknowledge writes. */
export interface Takeover extends Omit<Inventory, "kind"> {
  readonly kind: "takeover";
  readonly sentMs: number;
}

/** The pages that one pod shows to readers, after the last write. */
export interface Inventory {
  readonly kind: "inventory";
  readonly archive: string;
  readonly pod: string;
  readonly pages: readonly string[];
}

export type ClientLog = readonly (LoggedRequest | Inventory | Takeover | Search)[];

export const searchesIn = (log: ClientLog): readonly Search[] => log.filter((entry) => entry.kind === "search");

export const requestsIn = (log: ClientLog): readonly LoggedRequest[] =>
  log.filter((entry) => "page" in entry).toSorted((one, other) => one.sentMs - other.sentMs);

export const isWrite = ({ kind }: LoggedRequest): boolean => kind !== "read";
export const hasSucceeded = ({ failure }: LoggedRequest): boolean => failure === undefined;

export const describeRequest = ({ kind, page, pod, sentMs }: LoggedRequest): string =>
  `${kind} of ${page} at ${pod ?? "the Service"}, sent ${new Date(sentMs).toISOString()}`;

/**
 * Finds writes that a pod acknowledged while another one accepted writes too. A pod accepts writes from one acknowledgement
 * until its next, if none of its writes failed between them. A write took effect at an unknown moment of its request, so
 * only a request that lies completely in such a period proves an overlap.
 */
export function simultaneousWrites(log: ClientLog): readonly string[] {
  const direct = requestsIn(log).filter((request) => isWrite(request) && request.pod !== undefined);
  const periods = [...Map.groupBy(direct, ({ pod }) => pod).values()].flatMap(acceptingPeriods);
  return direct.filter(hasSucceeded).flatMap((write) =>
    periods
      .filter(({ first }) => first.archive === write.archive && first.pod !== write.pod)
      .filter(({ first, last }) => first.endedMs <= write.sentMs && write.endedMs <= last.sentMs)
      .map(({ first }) => `${first.pod} accepted writes during the ${describeRequest(write)}`),
  );
}

function acceptingPeriods(writesOfPod: readonly LoggedRequest[]) {
  const periods: { first: LoggedRequest; last: LoggedRequest }[] = [];
  for (const [at, write] of writesOfPod.entries()) {
    if (!hasSucceeded(write)) continue;
    const latest = periods.at(-1);
    if (latest !== undefined && latest.last === writesOfPod[at - 1]) latest.last = write;
    else periods.push({ first: write, last: write });
  }
  return periods;
}

/** Finds acknowledged writes that the last inventory of a pod lacks. Other writes may or may not have taken effect. */
export function lostWrites(log: ClientLog): readonly string[] {
  const writes = requestsIn(log).filter(isWrite);
  const inventories = log.filter((entry) => entry.kind === "inventory");
  const archiveOfPod = new Map(log.flatMap(({ pod, archive }) => (pod === undefined ? [] : [[pod, archive] as const])));
  return [...archiveOfPod].flatMap(([pod, archive]) => {
    const inventory = inventories.findLast((one) => one.pod === pod);
    if (inventory === undefined) return [`${pod} has not listed its pages`];
    const shown = new Set(inventory.pages);
    return writes
      .filter((write) => write.archive === archive && hasSucceeded(write))
      .filter(({ kind, page }) => shown.has(page) !== (kind === "upload"))
      .map((write) => `${pod} lacks the ${describeRequest(write)}`);
  });
}

const acknowledgedTakedowns = (log: ClientLog): readonly LoggedRequest[] =>
  requestsIn(log).filter((request) => request.kind === "takedown" && hasSucceeded(request));

export const countWarnings = (log: ClientLog): number =>
  acknowledgedTakedowns(log).filter(({ lacking }) => lacking !== undefined).length;

/**
 * Finds takedowns that were acknowledged without a warning, and whose pages a later primary showed when it took over. A pod that
 * has acknowledged a write without ever listing its pages is reported too, because nothing is known about it.
 */
export function brokenPromises(log: ClientLog): readonly string[] {
  const takeovers = log.filter((entry) => entry.kind === "takeover");
  const promised = acknowledgedTakedowns(log).filter(({ lacking }) => lacking === undefined);
  const writers = new Set(requestsIn(log).flatMap((one) => (isWrite(one) && hasSucceeded(one) ? (one.pod ?? []) : [])));
  const unlisted = [...writers].filter((pod) => !takeovers.some((one) => one.pod === pod));
  return [
    ...unlisted.map((pod) => `${pod} has not listed its pages as the primary`),
    ...takeovers.flatMap(({ archive, pod, pages, sentMs }) =>
      promised
        .filter(
          (takedown) => takedown.archive === archive && takedown.endedMs <= sentMs && pages.includes(takedown.page),
        )
        .map((takedown) => `${pod} took over without the ${describeRequest(takedown)}`),
    ),
  ];
}

export interface Outage {
  readonly failed: number;
  /** The longest time without a success, including the client's own pause between two requests. */
  readonly longestGapMs: number;
  /** From the first failed request to the end of the last one. */
  readonly failingMs: number;
}

/** @param requests - of one sequence, in order */
export function outageOf(requests: readonly LoggedRequest[]): Outage {
  const failures = requests.filter((request) => !hasSucceeded(request));
  let sinceMs = requests[0]?.sentMs ?? 0;
  let longestGapMs = 0;
  for (const request of requests) {
    longestGapMs = Math.max(longestGapMs, request.endedMs - sinceMs);
    if (hasSucceeded(request)) sinceMs = request.endedMs;
  }
  const failingMs = (failures.at(-1)?.endedMs ?? 0) - (failures[0]?.sentMs ?? 0);
  return { failed: failures.length, longestGapMs, failingMs };
}
