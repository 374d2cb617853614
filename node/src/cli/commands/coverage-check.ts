/** Has a running node check a list of sites. A command has a size limit, so a long list takes several checks. */

import { setTimeout as sleep } from "node:timers/promises";
import type { CheckScope, SiteFilter } from "../../features/collect/coverage/limits.ts";
import type { CheckedArchive, CheckStatus, SiteResult } from "../../features/collect/coverage/schemas.ts";
import type { ListedSite, SiteList } from "../../features/collect/coverage/site-list.ts";
import type { Call } from "../../features/operations.ts";
import { OperationError } from "../../operations/errors.ts";
import type { CommandIo } from "../command-io.ts";
import { progressBar } from "../progress-bar.ts";

export interface CheckRequest {
  readonly call: Call;
  readonly scope: CheckScope;
  /** Ids of archives that speak Memento or CDX. */
  readonly archives: readonly string[];
  readonly show: SiteFilter;
  /** 14 digits. */
  readonly since?: string;
}

export interface CheckedList {
  readonly status: CheckStatus;
  readonly sites: readonly SiteResult[];
}

const PART_BYTES = 900 * 1024;
const POLL_MS = 100;

export async function checkList(
  { sites, ...skipped }: SiteList,
  request: CheckRequest,
  io: CommandIo,
): Promise<CheckedList> {
  const bar = progressBar(io.stderr, "checking", sites.length);
  let all: CheckedList | undefined;
  try {
    for (const part of partsOf(sites)) {
      const done = all?.status.sites ?? 0;
      const checked = await checkPart(part, request, (answered) => bar.update(done + answered), io.signal);
      all = {
        status: all ? joined(all.status, checked.status) : checked.status,
        sites: [...(all?.sites ?? []), ...checked.sites],
      };
    }
  } finally {
    bar.clear();
  }
  if (all === undefined) throw new TypeError("a list has at least one site");
  return { ...all, status: { ...all.status, ...skipped } };
}

/** Each site is a line of JSON, which is read as one URL whatever punctuation it has. */
function* partsOf(sites: readonly ListedSite[]): Generator<string, void> {
  let [part, bytes] = ["", 0];
  for (const { site } of sites) {
    const line = `${JSON.stringify({ url: site })}\n`;
    part += line;
    bytes += JSON.stringify(line).length;
    if (bytes < PART_BYTES) continue;
    yield part;
    [part, bytes] = ["", 0];
  }
  if (part !== "") yield part;
}

async function checkPart(
  list: string,
  { call, scope, archives, show, ...date }: CheckRequest,
  onProgress: (sites: number) => void,
  signal: AbortSignal,
): Promise<CheckedList> {
  const id = await call("coverage-start", { list, scope, archives: [...archives] });
  const statusNow = () => call("coverage-status", { id, ...date });
  try {
    for (let now = await statusNow(); now.state === "running"; now = await statusNow()) {
      const answered = now.archives.map((one) => (one.state === "asking" ? one.answered : now.sites));
      onProgress(answered.reduce((sum, one) => sum + one, 0) / answered.length);
      await sleep(POLL_MS, undefined, { signal });
    }
    const sites: SiteResult[] = [];
    for (let matching = 1; sites.length < matching;) {
      const page = await call("coverage-sites", { id, ...date, show, offset: sites.length });
      sites.push(...page.sites);
      matching = page.matching;
    }
    const status = await statusNow();
    if (status.state === "finished") return { status, sites };
    throw new OperationError("REFUSED", {
      message: "collections or their restrictions changed meanwhile: run it again",
    });
  } finally {
    // The node drops it after a while in any case.
    await call("coverage-remove", { id }).catch(() => undefined);
  }
}

function joined(one: CheckStatus, other: CheckStatus): CheckStatus {
  const archives = new Map<string, CheckedArchive>();
  for (const archive of [...one.archives, ...other.archives]) {
    const earlier = archives.get(archive.nodeId);
    archives.set(archive.nodeId, {
      ...(earlier === undefined || earlier.state === "answered" ? archive : earlier),
      answered: archive.answered + (earlier?.answered ?? 0),
      held: archive.held + (earlier?.held ?? 0),
    });
  }
  const sum = (state: keyof CheckStatus["totals"]) => one.totals[state] + other.totals[state];
  const totals = { held: sum("held"), old: sum("old"), missing: sum("missing"), unknown: sum("unknown") };
  return { ...one, sites: one.sites + other.sites, archives: [...archives.values()], totals };
}
