/**
 * Sends the first requests of one search to as few of the selected peers as possible. If an archive that answers for
 * others fails, is slow, has fewer documents than it listed, or cannot match words as written, the holders are chosen
 * again without it.
 */
import type { FederatedRequest, ParsedQuery } from "../../../archive/archive.ts";
import { copyNameOf } from "../../../model/collections/copy-name.ts";
import { isIndexPeer } from "../../../model/peers/peer-roles.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { type Clock, Deadline } from "../../../platform/lifecycle/deadline.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { SEARCH_LIMITS } from "../../../protocol/search-messages.ts";
import type { KnownPeer, PeerDirectory } from "../../peers/peer-calls.ts";
import { isUnindexedAt, type Leaf } from "../leaf-response.ts";
import { hasWordForms, noLongerNeeded, type Outcome, type PeerClient, type PeerQuery } from "../peer-client.ts";
import type { PeerHealth } from "../peer-health.ts";
import { isInexact } from "../unsupported-options.ts";
import { type AnswerRules, type Cover, chooseHolders, type Standing } from "./choose-holders.ts";
import type { PeerInventories } from "./peer-inventories.ts";
import type { Share } from "./shares.ts";
import { SkippedPeers } from "./skipped-peers.ts";

export interface HolderSearchDeps {
  readonly self: string;
  readonly client: PeerClient;
  readonly directory: PeerDirectory;
  readonly health: PeerHealth;
  readonly inventories: Pick<PeerInventories, "sharesFor" | "disproved">;
  readonly clock: Clock;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
}

interface Request {
  /** `undefined`: all. */
  readonly collections: readonly string[] | undefined;
  readonly done: Promise<void>;
  outcome?: Outcome;
}

/** An archive that answers for others is replaced after this share of the time limit. */
const PATIENCE = 0.25;
/** Fraction of searches that also go to one peer for which others answered. */
const CHECK_RATE = 0.05;
/** Of the limit for a request, what is left for the members that are added later. */
const SPARE_BYTES = 1_500;
const MAX_NAMED = 64;
/** Created once, because each error records a stack trace. */
const FINISHED = noLongerNeeded();

export class HolderSearch {
  readonly #deps: HolderSearchDeps;
  readonly #peers: ReadonlyMap<string, KnownPeer>;
  readonly #shares: readonly Share[];
  readonly #byArchive: ReadonlyMap<string, readonly Share[]>;
  readonly #skipped: SkippedPeers;
  /** The archives whose inventories have parts, also in collections that the request does not name. */
  readonly #listed: ReadonlySet<string>;
  readonly #order: ReadonlyMap<string, number>;
  readonly #query: ParsedQuery;
  /** The archives with the feature `word-forms`, selected or not. */
  readonly #withWordForms: ReadonlySet<string>;
  /** Only its response shows that an archive with the feature is still upgrading its index. */
  readonly #inexact = new Set<string>();
  readonly #failed = new Set<string>();
  readonly #requests = new Map<string, Request>();
  #cover: Cover;

  private constructor(
    deps: HolderSearchDeps,
    query: ParsedQuery,
    peers: ReadonlyMap<string, KnownPeer>,
    shares: readonly Share[],
    listed: ReadonlySet<string>,
  ) {
    this.#listed = listed;
    this.#deps = deps;
    this.#query = query;
    const upgraded = deps.directory.known().filter(hasWordForms);
    this.#withWordForms = new Set([deps.self, ...upgraded.map(({ nodeId }) => nodeId)]);
    this.#peers = peers;
    const isSelected = ({ nodeId }: Share): boolean => nodeId === deps.self || peers.has(nodeId);
    this.#shares = shares.filter(isSelected);
    this.#byArchive = Map.groupBy(this.#shares, ({ nodeId }) => nodeId);
    this.#skipped = new SkippedPeers(shares.filter((share) => !isSelected(share)));
    this.#order = new Map(Array.from(this.#byArchive.keys(), (nodeId) => [nodeId, deps.random()]));
    this.#cover = this.#choose();
  }

  /**
   * If the request names collections, only these answer for each other. Any other could add pages that were not asked for.
   *
   * @returns `undefined` if nothing is known about the peers, or about a named collection
   */
  static of(deps: HolderSearchDeps, request: FederatedRequest, query: ParsedQuery, selected: readonly KnownPeer[]) {
    const { named } = request;
    const peers = new Map(selected.map((peer) => [peer.nodeId, peer]));
    const readable = new Set(request.collections);
    const all = deps.inventories
      .sharesFor(request)
      .filter(({ nodeId, collection }) => nodeId !== deps.self || readable.has(collection));
    // Inventories have only stored names, by which the owner would seem to lack the collection.
    if (all.some(({ nodeId, collection }) => named?.includes(copyNameOf({ owner: nodeId, collection }))))
      return undefined;
    const shares = all.filter(({ collection }) => named?.includes(collection) ?? true);
    const listed = new Set(
      all.flatMap(({ nodeId, groups }) => (nodeId !== deps.self && groups.length > 0 ? nodeId : [])),
    );
    // A new collection is in no inventory yet, and only the responses of all peers show that a name does not exist.
    const isListed = (name: string) =>
      shares.some(({ collection, groups }) => collection === name && groups.length > 0);
    return listed.size > 0 && (named ?? []).every(isListed)
      ? new HolderSearch(deps, query, peers, shares, listed)
      : undefined;
  }

  /** Includes the skipped peers for which others have answered. */
  get cover(): Cover {
    return { ...this.#cover, answeredBy: new Map([...this.#cover.answeredBy, ...this.#skipped.answeredBy]) };
  }

  /** Whether others have answered for a peer that was not selected, or it has none of the named collections. */
  isSkippedButCovered(nodeId: string): boolean {
    return !this.#peers.has(nodeId) && (this.#skipped.isCovered(nodeId) || this.isUnrelated(nodeId));
  }

  get asked(): readonly KnownPeer[] {
    return [...this.#peers.values()].filter(({ nodeId }) => !this.#isCovered(nodeId));
  }

  /** The peers for which others answer, or that have none of the named collections. */
  get covered(): readonly KnownPeer[] {
    return [...this.#peers.values()].filter(({ nodeId }) => this.#isCovered(nodeId));
  }

  /** Whether a peer has none of the named collections. */
  isUnrelated(nodeId: string): boolean {
    return this.#listed.has(nodeId) && !this.#byArchive.has(nodeId) && !this.#skipped.has(nodeId);
  }

  /** Whether a peer was asked for only some of its collections. */
  isNarrowed(nodeId: string): boolean {
    return this.#requests.get(nodeId)?.collections !== undefined;
  }

  /** For follow-up requests. */
  queryFor({ nodeId }: KnownPeer, query: PeerQuery): PeerQuery {
    return narrowed(query, this.#requests.get(nodeId)?.collections);
  }

  /**
   * Waits for the responses until the deadline, and records the outcomes of the peers that were replaced.
   *
   * @param local - the search of this archive's index; it never throws
   * @returns the outcomes so far of the peers in {@link asked} that were sent the query
   */
  async ask(
    query: PeerQuery,
    local: Promise<Outcome | undefined>,
    limit: Deadline,
  ): Promise<Map<string, Outcome | undefined>> {
    const { self, clock } = this.#deps;
    const patienceMs = PATIENCE * limit.leftMs;
    const finished = new AbortController();
    using deadline = new Deadline(clock, limit.leftMs, anySignal([limit.signal, finished.signal]), noLongerNeeded);
    this.#track(self, undefined, local);
    for (;;) {
      if (!deadline.signal.aborted) for (const peer of this.asked) this.#send(peer, query, deadline);
      if (await this.#coverHolds(patienceMs, deadline.signal)) break;
      this.#cover = this.#choose();
    }
    this.#recordReplaced(patienceMs);
    this.#skipped.coverWith(this.#answered(), this.#rules());
    finished.abort(FINISHED);
    return new Map(this.#sent().map((nodeId) => [nodeId, this.#outcomeOf(nodeId)]));
  }

  /** Sometimes asks a covered peer in the background. Otherwise a holder that withholds matches would never be noticed. */
  async check(queryOf: () => PeerQuery, leaves: readonly Leaf[]): Promise<void> {
    const { client, inventories, random } = this.#deps;
    if (random() < 1 - CHECK_RATE) return;
    const { covered } = this;
    const peer = covered[Math.floor(random() * covered.length)];
    if (peer === undefined) return;
    const shares = this.#byArchive.get(peer.nodeId) ?? [];
    const holders = new Set(shares.flatMap((share) => [...(this.#cover.answeredBy.get(share) ?? [])]));
    const found = leaves.filter(({ nodeId }) => holders.has(nodeId)).map(({ levels }) => levels[0]?.total.value ?? 0);
    const leaf = (await client.trial(peer, queryOf()))?.leaf;
    // By stems, an archive finds pages that its holders rightly leave out.
    const isByStems = leaf !== undefined && (leaf.isByStems === true || isInexact(leaf, this.#query));
    if (isByStems && [...holders].some((nodeId) => this.#withWordForms.has(nodeId))) return;
    const own = leaf?.levels[0];
    const pages = Math.min(own?.urls ?? 0, own?.total.value ?? 0);
    if (pages > found.reduce((sum, one) => sum + one, 0)) inventories.disproved(peer.nodeId);
  }

  #sent(): readonly string[] {
    return this.asked.map(({ nodeId }) => nodeId).filter((nodeId) => this.#isSent(nodeId));
  }

  /** The searched shares of the archives whose responses are complete. */
  #answered(): ReadonlySet<Share> {
    const complete = new Set([...this.#byArchive.keys()].filter((id) => this.#isComplete(id) && this.#isSent(id)));
    return new Set([...this.#cover.searched].filter(({ nodeId }) => complete.has(nodeId)));
  }

  #recordReplaced(patienceMs: number): void {
    const { client } = this.#deps;
    const replaced = new Set([...this.#failed, ...this.#inexact]);
    for (const { nodeId } of this.covered.filter((peer) => replaced.has(peer.nodeId))) {
      const request = this.#requests.get(nodeId);
      if (request) client.record(nodeId, request.outcome ?? { status: "timeout", tookMs: patienceMs }, patienceMs);
    }
  }

  #choose(): Cover {
    const standings = new Map(Array.from(this.#byArchive.keys(), (nodeId) => [nodeId, this.#standingOf(nodeId)]));
    return chooseHolders(this.#shares, {
      ...this.#rules(),
      standingOf: (nodeId) => standings.get(nodeId) ?? "none",
      // Requests that are under way cost nothing more, and busy peers come last.
      orderOf: (nodeId) =>
        (this.#order.get(nodeId) ?? 0) -
        2 * Number(this.#requests.has(nodeId)) +
        Number(this.#deps.health.isBusy(nodeId)),
    });
  }

  #rules(): AnswerRules {
    return {
      self: this.#deps.self,
      standingOf: (nodeId) => this.#standingOf(nodeId),
      isLessExact: (provider, owner) => this.#isLessExact(provider, owner),
    };
  }

  #isLessExact(provider: string, owner: string): boolean {
    if (provider === owner || !this.#withWordForms.has(owner)) return false;
    return !this.#withWordForms.has(provider) || this.#inexact.has(provider);
  }

  #hasInexactHolder(): boolean {
    return [...this.#cover.answeredBy].some(([share, providers]) =>
      [...providers].some((provider) => this.#isLessExact(provider, share.nodeId)),
    );
  }

  #standingOf(nodeId: string): Standing {
    if (this.#failed.has(nodeId)) return "none";
    const peer = this.#peers.get(nodeId);
    if (peer === undefined) return "holder";
    if (!peer.isTrusted || peer.state === "suspect" || this.#deps.health.missesOf(nodeId) > 0) return "none";
    return isIndexPeer(peer.roles) ? "index" : "holder";
  }

  /** A peer without parts is asked as if it had no inventory: it may be receiving its first files. */
  #isCovered(nodeId: string): boolean {
    if (this.isUnrelated(nodeId)) return true;
    const shares = this.#byArchive.get(nodeId) ?? [];
    return shares.some(({ groups }) => groups.length > 0) && !shares.some((share) => this.#cover.searched.has(share));
  }

  /** `undefined`: all. */
  #collectionsOf(nodeId: string): readonly string[] | undefined {
    const shares = this.#byArchive.get(nodeId) ?? [];
    const wanted = shares.filter((share) => this.#cover.searched.has(share) || share.groups.length === 0);
    return wanted.length === shares.length ? undefined : wanted.map(({ collection }) => collection);
  }

  /** Whether an archive was sent a request that includes everything that it must search now. */
  #isSent(nodeId: string): boolean {
    const request = this.#requests.get(nodeId);
    if (request?.collections === undefined) return request !== undefined;
    return this.#collectionsOf(nodeId)?.every((name) => request.collections?.includes(name)) === true;
  }

  #send(peer: KnownPeer, query: PeerQuery, deadline: Deadline): void {
    if (this.#isSent(peer.nodeId)) return;
    const wanted = this.#collectionsOf(peer.nodeId);
    const collections = wanted !== undefined && fitsRequest(query, wanted) ? wanted : undefined;
    this.#track(peer.nodeId, collections, this.#deps.client.search(peer, narrowed(query, collections), deadline));
  }

  #track(nodeId: string, collections: Request["collections"], response: Promise<Outcome | undefined>): void {
    const request: Request = {
      collections,
      done: response.then((outcome) => {
        request.outcome = outcome ?? { status: "unreachable", tookMs: 0 };
        if (outcome?.leaf !== undefined && isInexact(outcome.leaf, this.#query)) this.#inexact.add(nodeId);
      }),
    };
    this.#requests.set(nodeId, request);
  }

  /** Waits for the responses, and notes the archives that have failed. @returns false if holders must be chosen again */
  async #coverHolds(patienceMs: number, signal: AbortSignal): Promise<boolean> {
    const holders = await this.#unfitHolders(patienceMs, signal);
    const isReplaced = holders.length > 0 || this.#hasInexactHolder();
    const unfit = isReplaced ? holders : await this.#shrunkArchives(signal);
    for (const nodeId of unfit) this.#failed.add(nodeId);
    return !isReplaced && unfit.length === 0;
  }

  /**
   * Waits for the archives that answer for others, until one of them turns out to be inexact.
   *
   * @returns the first that fail, or all that are too slow
   */
  async #unfitHolders(patienceMs: number, signal: AbortSignal): Promise<readonly string[]> {
    const others = [...this.#cover.answeredBy].flatMap(([share, nodeIds]) =>
      [...nodeIds].filter((nodeId) => nodeId !== share.nodeId),
    );
    const holders = [...new Set(others)];
    const unsent = holders.filter((nodeId) => !this.#isSent(nodeId));
    if (unsent.length > 0) return unsent;
    using patience = new Deadline(this.#deps.clock, patienceMs, signal, noLongerNeeded);
    for (;;) {
      const pending = holders.filter((nodeId) => this.#outcomeOf(nodeId) === undefined);
      const failed = holders.filter((nodeId) => !pending.includes(nodeId) && !this.#isComplete(nodeId));
      if (failed.length > 0 || pending.length === 0 || this.#hasInexactHolder()) return failed;
      if (patience.signal.aborted) return pending;
      await untilAborted(Promise.race(this.#responsesOf(pending)), patience.signal);
    }
  }

  /**
   * Waits for all responses. A collection may have answered for an equal one of the same archive, and have shrunk since.
   *
   * @returns as soon as there are any: the archives that searched only some collections, and found fewer documents than listed
   */
  async #shrunkArchives(signal: AbortSignal): Promise<readonly string[]> {
    const sent = this.#sent();
    const partly = sent.filter((nodeId) => this.isNarrowed(nodeId) && !this.#failed.has(nodeId));
    for (;;) {
      const shrunk = partly.filter((nodeId) => this.#outcomeOf(nodeId)?.status === "ok" && !this.#isComplete(nodeId));
      if (shrunk.length > 0) return shrunk;
      const pending = partly.filter((nodeId) => this.#outcomeOf(nodeId) === undefined);
      if (pending.length === 0 || signal.aborted) break;
      await untilAborted(Promise.race(this.#responsesOf(pending)), signal);
    }
    await untilAborted(Promise.all(this.#responsesOf([this.#deps.self, ...sent])), signal);
    return [];
  }

  #outcomeOf(nodeId: string): Outcome | undefined {
    return this.#requests.get(nodeId)?.outcome;
  }

  #responsesOf(nodeIds: readonly string[]): readonly Promise<void>[] {
    return nodeIds.flatMap((nodeId) => this.#requests.get(nodeId)?.done ?? []);
  }

  /**
   * Fewer documents than listed mean that an index is being rebuilt, or that rules have become stricter. A collection can
   * also have lost its complete index since the inventory.
   */
  #isComplete(nodeId: string): boolean {
    const { outcome, collections } = this.#requests.get(nodeId) ?? {};
    const searched = this.#byArchive.get(nodeId)?.filter(({ collection }) => collections?.includes(collection) ?? true);
    const listed = searched?.reduce((sum, { documents }) => sum + documents, 0) ?? 0;
    const isUnindexed = searched?.some(({ collection }) => isUnindexedAt(outcome?.leaf, collection)) === true;
    return outcome?.status === "ok" && !isUnindexed && (outcome.leaf?.stats?.docs ?? 0) >= listed;
  }
}

function narrowed(query: PeerQuery, collections: readonly string[] | undefined): PeerQuery {
  if (collections === undefined) return query;
  const { message } = query;
  return { ...query, message: { ...message, filters: { ...message.filters, collections: [...collections] } } };
}

function fitsRequest(query: PeerQuery, collections: readonly string[]): boolean {
  const bytes = Buffer.byteLength(JSON.stringify(narrowed(query, collections).message));
  return collections.length <= MAX_NAMED && bytes <= SEARCH_LIMITS.requestBytes - SPARE_BYTES;
}
