/**
 * Finds the payloads that earlier runs stored of a site, wherever it was crawled. Only those in local files count, so a
 * revisit record never depends on the word of a peer. They are candidates, which `UsableOriginals` checks at each use.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { RevisitTarget } from "../../../../archive/services/file-selection.ts";
import type { ListedCapture } from "../../../../archive/services/raw-capture-service.ts";
import { digestKey } from "../../../../archive/warc/digest.ts";
import type { HeldPayload } from "../../../../collect/crawl/sites/site-source.ts";
import type { FetchOutcome } from "../../../../federation/sync/download/reported-files.ts";
import { rfc3339Of } from "../../../../model/captures/timestamp.ts";
import { anySignal } from "../../../../platform/lifecycle/any-signal.ts";
import { untilAborted } from "../../../../platform/lifecycle/unless-aborted.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { ContributionParts } from "./parts.ts";
import { copyLimitOf, sourcesOf, withinAllowance, withinOwnLimit } from "./plan.ts";

export interface EarlierSite {
  readonly campaign: HeldCampaign;
  /** The local one. */
  readonly collection: string;
  readonly site: string;
  /** Whether this archive may have the files of others. */
  readonly mayFetch: boolean;
}

const MAX_PAYLOADS = 100_000;
const FETCH_MS = 120_000;
/** The mirror copies the files to which revisit records refer from the owner, which is given this long. */
const ORIGINALS_MS = 20_000;
const BUSY_MS = 250;
const TARGETS_PER_CALL = 1_000;
const REVISIT = "warc/revisit";

/** @throws {StorageError} @throws the signal's reason */
export async function earlierPayloads(
  parts: ContributionParts,
  earlier: EarlierSite,
  signal: AbortSignal,
): Promise<readonly HeldPayload[]> {
  const { reports } = parts;
  const { campaign, collection, site, mayFetch } = earlier;
  // The owner's quota may have refused a file, and still have room for revisits of its content.
  const hashes = reports
    .earlierFiles(campaign.name, site)
    .filter(({ holders }) => campaign.role === "owner" || holders.includes(campaign.ref.owner))
    .map(({ hash }) => hash);
  if (hashes.length === 0) return [];
  if (mayFetch) await fetchMissing(parts, earlier, hashes, signal);
  const payloads = new Map<string, HeldPayload>();
  const referred = new Map<string, RevisitTarget>();
  for (const hash of await parts.services.holdings.heldOf(collection, hashes, signal)) {
    if (payloads.size + referred.size >= MAX_PAYLOADS) break;
    await readFile(parts, { collection, hash }, { payloads, referred }, signal);
  }
  const open = [...referred].flatMap(([digest, target]) => (payloads.has(digest) ? [] : target));
  const mayArrive = mayFetch && campaign.role !== "owner" && reports.live(campaign.name).includes(campaign.ref.owner);
  const held = await heldTargets(parts, { collection, targets: open, waitMs: mayArrive ? ORIGINALS_MS : 0 }, signal);
  return [...payloads.values(), ...held.map(payloadOf)].slice(0, MAX_PAYLOADS);
}

async function fetchMissing(
  { services, reports, fetchFile, nodeId }: ContributionParts,
  { campaign, collection }: EarlierSite,
  hashes: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { name, ref, members, definition } = campaign;
  const held = await services.holdings.heldOf(collection, hashes, signal);
  const missing = new Set(hashes.filter((hash) => !held.has(hash)));
  if (missing.size === 0) return;
  const division = { self: nodeId(), owner: ref.owner, members, live: reports.live(name) };
  const limited = anySignal([signal, AbortSignal.timeout(FETCH_MS)]);
  const { allowed } = withinAllowance(reports.files(name), definition.terms.limits.bytes);
  const wanted = allowed.filter(({ hash }) => missing.has(hash));
  const copies = allowed.filter(({ crawler, holders }) => crawler !== division.self && holders.includes(division.self));
  for (const file of withinOwnLimit(wanted, copies, copyLimitOf(campaign))) {
    const request = { collection, hash: file.hash, size: file.size, campaign: definition.id, mayStore: () => true };
    for (const peer of sourcesOf(file, division).filter((id) => division.live.includes(id))) {
      if (limited.aborted || (await isSettled(() => fetchFile({ ...request, peer }, limited), limited))) break;
    }
  }
}

/** Sites share files, so another one may be fetching the same. */
async function isSettled(fetch: () => Promise<FetchOutcome>, signal: AbortSignal): Promise<boolean> {
  for (;;) {
    const { kind } = await fetch();
    if (kind !== "later") return kind !== "failed";
    if (!(await delay(BUSY_MS, true, { signal }).catch(() => false))) return false;
  }
}

interface Found {
  /** Both by digest. */
  readonly payloads: Map<string, HeldPayload>;
  readonly referred: Map<string, RevisitTarget>;
}

async function readFile(
  { services: { fileCaptures, fileSelection } }: ContributionParts,
  { collection, hash }: { readonly collection: string; readonly hash: string },
  { payloads, referred }: Found,
  signal: AbortSignal,
): Promise<void> {
  const isFull = () => payloads.size + referred.size >= MAX_PAYLOADS;
  for await (const capture of fileCaptures.of(collection, hash, signal)) {
    if (isFull()) return;
    if (hasPayload(capture)) keepNewest(payloads, payloadOf(capture));
  }
  for await (const targets of fileSelection.revisitsIn(collection, hash, signal)) {
    if (isFull()) return;
    for (const target of targets.filter(({ digest }) => digest)) referred.set(payloadOf(target).digest, target);
  }
}

/** Content is stored again when its earlier original is unusable. */
function keepNewest(payloads: Map<string, HeldPayload>, payload: HeldPayload): void {
  if (payload.date >= (payloads.get(payload.digest)?.date ?? "")) payloads.set(payload.digest, payload);
}

function hasPayload({ mime, status }: ListedCapture): boolean {
  return mime !== REVISIT && status !== undefined && status !== 304;
}

/** Those of the targets that the collection has, now or within `waitMs`. */
async function heldTargets(
  { services: { fileSelection, holdings } }: ContributionParts,
  { collection, targets, waitMs }: { collection: string; targets: readonly RevisitTarget[]; waitMs: number },
  signal: AbortSignal,
): Promise<readonly RevisitTarget[]> {
  const deadline = anySignal([signal, AbortSignal.timeout(waitMs)]);
  const open = new Set(targets);
  do {
    const changed = holdings.nextChange();
    const asked = [...open];
    for (let at = 0; at < asked.length; at += TARGETS_PER_CALL) {
      const some = asked.slice(at, at + TARGETS_PER_CALL);
      const files = await fileSelection.originalsOf(collection, some, signal);
      for (const target of some.filter((_, index) => files[index] !== undefined)) open.delete(target);
    }
    if (open.size > 0) await untilAborted(changed, deadline);
  } while (open.size > 0 && !deadline.aborted);
  return targets.filter((target) => !open.has(target));
}

function payloadOf({ url, timestamp, digest = "" }: RevisitTarget): HeldPayload {
  return { digest: digestKey(digest), url, date: rfc3339Of(timestamp) };
}
