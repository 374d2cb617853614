/** Fetches the files that this archive wants of its campaigns: one at a time from each peer, for each campaign. */
import { messageOf } from "../../../../contract/coded-error.ts";
import type { FetchOutcome } from "../../../../federation/sync/download/reported-files.ts";
import { isPeerFault } from "../../../../federation/sync/errors.ts";
import { scoreOf } from "../../../../federation/sync/replication/rendezvous.ts";
import { backoffMs } from "../../../../platform/scheduling/backoff.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { CampaignFile } from "../progress/campaign-files.ts";
import type { ParticipantMirrors } from "./participant-mirrors.ts";
import type { ContributionParts } from "./parts.ts";
import { copyLimitOf, type Division, type WantedFile, wantedFiles, withinAllowance, withinOwnLimit } from "./plan.ts";

export interface CollectorParts extends ContributionParts {
  readonly local: ParticipantMirrors;
  /** Called when a file has arrived. */
  readonly fetched: () => void;
  /** Asks for another call of `collect`. */
  readonly wake: () => void;
}

interface Retry {
  readonly failures: number;
  readonly dueMs: number;
}

const FILE_RETRY = { firstMs: 1_000, maxMs: 10 * 60_000, jitter: 0.25 };
const PEER_RETRY = { firstMs: 500, maxMs: 15_000, jitter: 0.25 };
/** A file that has failed this often is reported. */
const REPORTED_FAILURES = 5;
const HASHES_PER_CALL = 1_000;

export class FileCollector {
  readonly #parts: CollectorParts;
  readonly #campaign: string;
  readonly #collection: string;
  readonly #lifetime = new AbortController();
  /** Held, replaced or withdrawn here. The reports may be wrong about that after a restore. */
  readonly #settled = new Set<string>();
  /** Why a file is not fetched, by hash. */
  readonly #problems = new Map<string, { readonly message: string; readonly isFinal: boolean }>();
  /** By peer, and by peer and hash. */
  readonly #retries = new Map<string, Retry>();
  #wantedSinceMs = new Map<string, number>();
  /** By peer. */
  readonly #running = new Map<string, Promise<void>>();
  #excess: readonly CampaignFile[] = [];
  #isAtOwnLimit = false;

  constructor(parts: CollectorParts, campaign: string, collection: string) {
    this.#parts = parts;
    this.#campaign = campaign;
    this.#collection = collection;
  }

  get problem(): string | undefined {
    const [excess] = this.#excess;
    if (excess !== undefined) {
      const crawler = this.#parts.peerName(excess.crawler);
      return `files of ${crawler} exceed the limit of bytes, and are fetched only if the owner raises it`;
    }
    if (this.#isAtOwnLimit)
      return "second copies exceed this archive's limit of bytes, or wait for approval of new terms";
    const [first] = this.#problems;
    return first && `cannot fetch the file ${first[0]}: ${first[1].message}`;
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    await Promise.all(this.#running.values());
  }

  /** Starts what is due. @returns the delay until more is due */
  async collect(campaign: HeldCampaign): Promise<number | undefined> {
    const { reports, monotonicMs } = this.#parts;
    const { allowed, excess } = withinAllowance(reports.files(campaign.name), campaign.definition.terms.limits.bytes);
    const division = this.#divisionOf(campaign);
    await this.#findLost([...allowed, ...excess]);
    const isOpen = ({ hash }: CampaignFile) => !this.#settled.has(hash);
    const candidates = wantedFiles(allowed.filter(isOpen), division);
    const refused = wantedFiles(excess.filter(isOpen), division).map(({ file }) => file);
    await this.#findSettled([...candidates.map(({ file }) => file), ...refused]);
    this.#excess = refused.filter(isOpen);
    const open = candidates.filter(({ file }) => isOpen(file));
    const wanted = this.#withinOwnLimit(campaign, open);
    this.#isAtOwnLimit = wanted.length < open.length;
    const nowMs = monotonicMs();
    const before = this.#wantedSinceMs;
    this.#wantedSinceMs = new Map(wanted.map(({ file: { hash } }) => [hash, before.get(hash) ?? nowMs]));
    for (const hash of this.#problems.keys()) if (!this.#wantedSinceMs.has(hash)) this.#problems.delete(hash);
    const attempts = wanted.flatMap((one) => this.#nextAttempt(one, nowMs) ?? []);
    const due = attempts.filter(({ dueMs }) => dueMs <= nowMs);
    for (const [peer, some] of Map.groupBy(due, (attempt) => attempt.peer)) {
      const files = some.map(({ file }) => file);
      this.#start(peer, files, campaign.definition.id);
    }
    const nextMs = attempts.reduce((first, { dueMs }) => (dueMs > nowMs ? Math.min(first, dueMs) : first), Infinity);
    return Number.isFinite(nextMs) ? nextMs - nowMs : undefined;
  }

  /** The files that may be on their way keep their place. */
  #withinOwnLimit(campaign: HeldCampaign, open: readonly WantedFile[]): readonly WantedFile[] {
    const limitBytes = copyLimitOf(campaign);
    if (limitBytes === Number.POSITIVE_INFINITY || open.length === 0) return open;
    const self = this.#parts.nodeId();
    const copies = this.#parts.reports
      .files(campaign.name)
      .filter(({ crawler, holders, hash }) => crawler !== self && (holders.includes(self) || this.#settled.has(hash)));
    const isNew = ({ hash }: CampaignFile) => Number(!this.#wantedSinceMs.has(hash));
    const files = open.map(({ file }) => file).sort((one, other) => isNew(one) - isNew(other));
    const fitting = withinOwnLimit(files, copies, limitBytes);
    return open.filter(({ file }) => fitting.has(file));
  }

  /** One keeper gets all files of a crawler, so that it also has those to which their revisit records refer. */
  #divisionOf(campaign: HeldCampaign): Division {
    const { reports, local, nodeId } = this.#parts;
    const { name, ref, members } = campaign;
    const holders = campaign.role === "owner" ? [] : local.possibleHolders(campaign);
    const score = (crawler: string, id: string) => scoreOf(crawler, { nodeId: id, freeBytes: undefined, group: id });
    const keepersFor = (crawler: string) => holders.toSorted((a, b) => score(crawler, b) - score(crawler, a));
    return { self: nodeId(), owner: ref.owner, members, live: reports.live(name), keepersFor };
  }

  /** This archive's own reports say which files it has lost, but they lag behind those that have just arrived. */
  async #findLost(files: readonly CampaignFile[]): Promise<void> {
    const self = this.#parts.nodeId();
    await this.#lookUp(files.filter(({ hash, holders }) => this.#settled.has(hash) && !holders.includes(self)));
  }

  /** A file that is wanted already may have come by another way, such as a repair. */
  async #findSettled(files: readonly CampaignFile[]): Promise<void> {
    const self = this.#parts.nodeId();
    await this.#lookUp(files.filter(({ hash, holders }) => !this.#wantedSinceMs.has(hash) || holders.includes(self)));
  }

  async #lookUp(files: readonly CampaignFile[]): Promise<void> {
    const { holdings } = this.#parts.services;
    for (let at = 0; at < files.length; at += HASHES_PER_CALL) {
      const hashes = files.slice(at, at + HASHES_PER_CALL).map(({ hash }) => hash);
      const query = [this.#collection, hashes, this.#lifetime.signal] as const;
      const replaced = await this.#parts.erasingIntake.replacedOf(...query);
      const settled = [...(await holdings.heldOf(...query)), ...replaced, ...(await holdings.withdrawnOf(...query))];
      for (const hash of hashes) this.#settled.delete(hash);
      for (const hash of settled) this.#settled.add(hash);
    }
  }

  /** The first source that is due, or else the one that is due next. */
  #nextAttempt({ file, sources, waitMs }: WantedFile, nowMs: number) {
    if (this.#problems.get(file.hash)?.isFinal === true) return undefined;
    const earliestMs = Math.max(nowMs, (this.#wantedSinceMs.get(file.hash) ?? nowMs) + waitMs);
    const dueOf = (key: string) => this.#retries.get(key)?.dueMs ?? 0;
    return sources
      .map((peer) => ({ file, peer, dueMs: Math.max(earliestMs, dueOf(peer), dueOf(`${peer} ${file.hash}`)) }))
      .toSorted((one, other) => one.dueMs - other.dueMs)[0];
  }

  #start(peer: string, files: readonly CampaignFile[], id: string): void {
    const { logger, wake } = this.#parts;
    if (this.#running.has(peer)) return;
    const running = this.#fetchAll(peer, files, id)
      .catch((error: unknown) => {
        this.#postpone(peer, PEER_RETRY);
        logger.error({ err: error, peer, campaign: this.#campaign }, "could not fetch the files of a campaign");
      })
      .finally(() => {
        this.#running.delete(peer);
        wake();
      });
    this.#running.set(peer, running);
  }

  /** Ends early if the peer fails. */
  async #fetchAll(peer: string, files: readonly CampaignFile[], campaign: string): Promise<void> {
    const { fetchFile } = this.#parts;
    const { signal } = this.#lifetime;
    const mayStore = () => !signal.aborted;
    for (const { hash, size } of files) {
      if (signal.aborted) return;
      if (this.#settled.has(hash) || !this.#wantedSinceMs.has(hash)) continue;
      const outcome = await fetchFile({ peer, collection: this.#collection, hash, size, campaign, mayStore }, signal);
      if (outcome.kind === "failed" && isPeerFault(outcome.error)) return this.#peerFailed(peer, outcome.error);
      this.#retries.delete(peer);
      this.#note(peer, hash, outcome);
    }
  }

  #note(peer: string, hash: string, outcome: FetchOutcome): void {
    if (outcome.kind === "later") this.#postpone(`${peer} ${hash}`, PEER_RETRY);
    else if (outcome.kind === "failed") this.#fileFailed(peer, hash, outcome);
    else {
      this.#settled.add(hash);
      this.#retries.delete(`${peer} ${hash}`);
      this.#parts.fetched();
    }
  }

  #peerFailed(peer: string, error: unknown): void {
    if (this.#postpone(peer, PEER_RETRY) > 1) return;
    const about = { peer, campaign: this.#campaign, reason: messageOf(error) };
    this.#parts.logger.info(about, "cannot reach a holder of files of a campaign; will retry");
  }

  #fileFailed(peer: string, hash: string, { error, isFinal }: { readonly error: unknown; readonly isFinal: boolean }) {
    const failures = this.#postpone(`${peer} ${hash}`, FILE_RETRY);
    if (!isFinal && failures < REPORTED_FAILURES) return;
    if (!this.#problems.has(hash)) {
      this.#parts.logger.warn({ err: error, peer, campaign: this.#campaign, hash }, "could not fetch a file");
    }
    this.#problems.set(hash, { message: messageOf(error), isFinal });
  }

  /** @returns the number of consecutive failures */
  #postpone(key: string, backoff: typeof FILE_RETRY): number {
    const failures = (this.#retries.get(key)?.failures ?? 0) + 1;
    this.#retries.set(key, { failures, dueMs: this.#parts.monotonicMs() + backoffMs(backoff, failures) });
    return failures;
  }
}
