/**
 * Tracks peers by probing them and exchanging lists. From other nodes, only records signed by their subject are
 * accepted.
 */
import { randomBytes } from "node:crypto";
import type { PeerState } from "../../contract/reports/federation-reports.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";
import { PEERS_PUSH, type PeersPush } from "../../protocol/peers-page.ts";
import type { SignedRevocation } from "../../protocol/revocation.ts";
import { groupOf } from "../peers/peer-table.ts";
import { shuffled } from "../peers/shuffled.ts";
import { AddressBook } from "./addresses.ts";
import { DepartureNotices } from "./departure-notices.ts";
import { ListExchange, type PullResult } from "./exchange.ts";
import type { GossipParts } from "./gossip-parts.ts";
import { isNamed, namedIds } from "./members.ts";
import type { GossipMetrics } from "./metrics.ts";
import { MissingSessions } from "./missing-sessions.ts";
import { Neighbours } from "./neighbours.ts";
import { choosePartners } from "./partners.ts";
import { type ReceivedCounts, RelayedRecords } from "./relayed-records.ts";
import { SettledMembers } from "./settled-members.ts";
import { type PageQuery, SharedView } from "./shared-view.ts";
import { GOSSIP_LIMITS, jittered, roundPeriodMs } from "./timing.ts";

export class Gossip implements Component {
  readonly name = "gossip";
  readonly #view: SharedView;
  /** Set when a node was discovered that is not tracked yet. */
  #hasNewcomers = false;
  readonly #parts: GossipParts;
  readonly #members: SettledMembers;
  readonly #neighbours: Neighbours;
  readonly #relayedRecords: RelayedRecords;
  readonly #exchange: ListExchange;
  readonly #addresses: AddressBook;
  readonly #missingSessions = new MissingSessions();
  readonly #stopping = new AbortController();
  #metrics: GossipMetrics | undefined;
  #loops: readonly Promise<void>[] = [];
  readonly departureNotices: DepartureNotices;
  /** This node's own record is sent with those of the peers, so that its changes spread equally fast. */
  #own: SignedPeerRecord | undefined;
  /** Incremented whenever an input of the reports changes. */
  #version = 0;
  /** When a round first saw this version, and when the last one began. */
  #lastRound = { version: -1, changedMs: 0, atMs: 0 };

  constructor(parts: GossipParts) {
    this.#parts = parts;
    this.#members = new SettledMembers(parts);
    const { table, links, logger, clock } = parts;
    this.#view = new SharedView({
      epoch: randomBytes(6).toString("hex"),
      nowMs: clock.nowMs,
      advertised: (nodeId) => this.#advertisedRecord(nodeId),
      silentMs: (nodeId) => this.#neighbours.silentMs(nodeId),
    });
    this.#neighbours = new Neighbours({
      ...parts,
      stopping: this.#stopping.signal,
      ownIncarnation: () => this.#own?.record.incarnation ?? 0,
      refute: (incarnation) => void parts.own.refute(incarnation).catch((error: unknown) => this.#failed(error)),
      changed: (transition) => {
        this.#markChanged(transition.nodeId);
        logger.info(transition, "peer's state changed");
      },
      probed: (result) => this.#metrics?.probed(result),
      suspected: (kind) => this.#metrics?.suspected(kind),
    });
    this.departureNotices = new DepartureNotices({
      ...parts,
      present: () => shuffled(this.living(PEERS_PUSH.feature), parts.random),
    });
    this.#relayedRecords = new RelayedRecords(parts);
    this.#exchange = new ListExchange({
      calls: links,
      nowMs: clock.nowMs,
      receive: (source, page) => this.receive(source, page),
      takesPushes: (nodeId) => this.#neighbours.offers(nodeId, PEERS_PUSH.feature),
      newest: (after) => this.#view.newest(after, PEERS_PUSH.records / 2),
      digest: () => this.digest,
      piggyback: () => {
        const { departures, suspicions } = this.#neighbours.piggyback;
        return { departures, suspicions, revocations: this.#revocationsToSend() };
      },
    });
    this.#addresses = new AddressBook(parts, () => {
      this.#version += 1;
    });
    table.onChange(({ kind, entry }) => {
      this.#markChanged(entry.nodeId);
      if (kind === "record" && !this.#neighbours.has(entry.nodeId)) this.#hasNewcomers = true;
      if (kind === "record") this.#neighbours.recordChanged(entry);
      if (kind === "record" && this.#neighbours.hasLeftId(entry)) this.#updateMembers();
      if (kind === "forgotten") this.#exchange.forget(entry.nodeId);
    });
  }

  useMetrics(metrics: GossipMetrics): void {
    this.#metrics = metrics;
  }

  get version(): number {
    return this.#version;
  }

  get addresses(): AddressBook {
    return this.#addresses;
  }

  /** The tracked peers. */
  get memberIds(): readonly string[] {
    return this.#neighbours.ids;
  }

  /** Like `memberIds`, with the changes of the documents that the next round would apply. */
  currentMemberIds(): readonly string[] {
    this.#updateMembers();
    return this.memberIds;
  }

  /** Node ids of live peers that offer a feature. */
  living(feature: string): readonly string[] {
    return this.#neighbours.alive.filter((nodeId) => this.#neighbours.offers(nodeId, feature));
  }

  readonly stateOf = (nodeId: string): PeerState => this.#neighbours.stateOf(nodeId);
  /** For reports: see `Membership.reportedStateOf`. */
  readonly reportedStateOf = (nodeId: string): PeerState => this.#neighbours.reportedStateOf(nodeId);
  readonly counts = (): Readonly<Record<PeerState, number>> => this.#neighbours.counts();

  async start(): Promise<void> {
    const { clock, random } = this.#parts;
    this.#loops = [
      // This is not awaited, so that a peer that does not answer does not delay the next probes.
      this.#every(
        () => GOSSIP_LIMITS.probeMs,
        async () => void this.probeOnce().catch((error: unknown) => this.#failed(error)),
      ),
      this.#every(
        () => jittered(roundPeriodMs(this.#neighbours.size), random()),
        async () => (this.#isRoundSpared() ? undefined : this.roundOnce()),
      ),
      this.#every(
        () => this.#addresses.pauseMs(clock.nowMs()),
        (signal) => this.#addresses.identifyDue(signal),
      ),
    ];
  }

  /** Notifies peers that this node is stopping, so that they need not detect it by probes. */
  async stop(): Promise<void> {
    await this.departureNotices.stopping().catch((error: unknown) => this.#failed(error));
    this.#stopping.abort();
    await Promise.all([...this.#loops, this.#neighbours.probesEnded()]);
  }

  /** A page of the list served to other nodes; see `SharedView`. */
  page(unread: PageQuery, limit: number) {
    const page = this.#view.page(unread, limit);
    const { suspicions } = this.#neighbours.piggyback;
    const revocations = this.#revocationsToSend();
    const relayed = revocations.length === 0 ? {} : { revocations };
    return { ...page, ...(suspicions.length === 0 ? {} : { suspicions }), ...relayed };
  }

  get digest(): string {
    return this.#view.digest;
  }

  /** Processes the records, suspicions and revocations that a peer pushed or returned. */
  readonly receive = (source: string, { peers, suspicions = [], revocations = [] }: PeersPush): ReceivedCounts => {
    for (const signed of revocations) {
      if (!this.#parts.revocations.take(signed)) continue;
      this.#version += 1;
      this.#parts.logger.warn({ nodeId: signed.revocation.node_id }, "a node's owner has revoked its identity");
    }
    const received = this.#relayedRecords.take(source, peers, this.#parts.clock.epochMs());
    const isAnyoneSuspected = this.#neighbours.contacted(source, suspicions);
    // A new peer is contacted immediately, because it is advertised to others only once it has been reached.
    const hasNewcomers = this.#hasNewcomers;
    if (hasNewcomers) this.#updateMembers();
    if (hasNewcomers || isAnyoneSuspected) {
      void this.#neighbours.probeUrgent().catch((error: unknown) => this.#failed(error));
    }
    return received;
  };

  /** To be called when the node's keys have changed: it may have a new identity. */
  async keysChanged(): Promise<void> {
    await this.#refreshOwnRecord().catch((error: unknown) => this.#failed(error));
  }

  /** See `Neighbours`. */
  readonly reaches = (nodeId: string): Promise<boolean | undefined> => this.#neighbours.reaches(nodeId);

  /**
   * Probes the peers that are due in this period, all at once.
   *
   * @param mostUrgent - limit for new and suspected peers; in a simulation a node contacts all others in one period
   */
  async probeOnce(maxUrgent?: number): Promise<void> {
    await this.#refreshOwnRecord();
    this.#updateMembers();
    const { documents, links } = this.#parts;
    const configured = [...namedIds(documents())].filter((nodeId) => this.#neighbours.has(nodeId));
    const missing = this.#missingSessions.due(configured, (nodeId) => links.isConnected(nodeId));
    await Promise.all([
      this.#neighbours.probeDue(maxUrgent),
      ...missing.map((nodeId) => this.#neighbours.probe(nodeId)),
    ]);
  }

  /** For a peer that has just become reachable, so that it need not wait for its turn. */
  probeNow(nodeId: string): void {
    if (this.stateOf(nodeId) === "alive") return;
    this.#updateMembers();
    this.#neighbours.probe(nodeId).catch((error: unknown) => this.#failed(error));
  }

  /** One gossip round: an exchange with three peers. */
  async roundOnce(): Promise<void> {
    const { table, random } = this.#parts;
    await this.#refreshOwnRecord();
    this.#neighbours.piggyback.expire();
    const mayExchange = (nodeId: string) => this.#parts.isOnlyProbed?.(nodeId) !== true;
    const alive = this.#neighbours.alive.filter(mayExchange);
    const anchors = new Set([...namedIds(this.#parts.documents()), ...this.#addresses.seedIds]);
    const candidates = {
      anchors: [...anchors].filter((nodeId) => this.stateOf(nodeId) === "alive" && mayExchange(nodeId)),
      isTried: (nodeId: string) => table.get(nodeId)?.level === "verified",
      groupOf: (nodeId: string) => groupOf(table.get(nodeId)),
    };
    const partners = choosePartners({ alive, ...candidates }, random);
    await Promise.all(partners.map((nodeId) => this.#exchangeWith(nodeId)));
    this.#metrics?.round();
    this.#updateMembers();
  }

  /** Deletes what is known about a removed peer. */
  forget(nodeId: string): void {
    const { table, clock } = this.#parts;
    const seq = table.get(nodeId)?.signed?.record.seq;
    if (seq !== undefined) this.#relayedRecords.addTombstone(nodeId, seq, clock.epochMs());
    table.forget(nodeId);
    this.#updateMembers();
  }

  /** Each exchange opens a connection. News of this node end the pause at the next round, and those of others are pushed to it. */
  #isRoundSpared(): boolean {
    const [version, atMs] = [this.#version, this.#parts.clock.nowMs()];
    const last = this.#lastRound;
    const changedMs = version === last.version ? last.changedMs : atMs;
    const isQuiet = atMs - changedMs >= GOSSIP_LIMITS.quietMs && this.#neighbours.areMostHeard;
    if (isQuiet && atMs - last.atMs < GOSSIP_LIMITS.slowRoundMs) return true;
    this.#lastRound = { version, changedMs, atMs };
    return false;
  }

  /** Each exchange carries a random subset, so that all are sent eventually. */
  #revocationsToSend(): readonly SignedRevocation[] {
    const { revocations, random } = this.#parts;
    const { toRelay } = revocations;
    if (toRelay.length === 0) return toRelay;
    const from = Math.floor(random() * toRelay.length);
    return [...toRelay.slice(from), ...toRelay.slice(0, from)].slice(0, GOSSIP_LIMITS.revocationsRelayed);
  }

  async #refreshOwnRecord(): Promise<void> {
    const before = this.#own?.record;
    this.#own = await this.#parts.own.current();
    const { seq, node_id: nodeId } = this.#own.record;
    if (seq === before?.seq) return;
    this.#markChanged(nodeId);
    if (before === undefined || before.node_id === nodeId) return;
    this.#markChanged(before.node_id);
    // Peers must learn the new identity before their documents list it, so that they keep their existing sessions.
    void this.departureNotices.moved(this.#own);
  }

  #markChanged(nodeId: string): void {
    this.#version += 1;
    this.#view.changed(nodeId);
  }

  #updateMembers(): void {
    const { documents } = this.#parts;
    this.#hasNewcomers = false;
    const { changed, forgotten } = this.#neighbours.settle(this.#members.current);
    for (const nodeId of changed) this.#markChanged(nodeId);
    for (const nodeId of forgotten) if (!isNamed(documents(), nodeId)) this.forget(nodeId);
  }

  async #exchangeWith(nodeId: string): Promise<void> {
    const { clock, logger } = this.#parts;
    const signal = clock.within(GOSSIP_LIMITS.pageTimeoutMs, this.#stopping.signal);
    let result: PullResult;
    try {
      result = await this.#exchange.with(nodeId, signal);
    } catch (error) {
      if (this.#stopping.signal.aborted) return;
      logger.debug({ err: error, nodeId }, "could not read a peer list");
      result = "unreachable";
    }
    this.#metrics?.pulled(result);
  }

  /** The record to advertise for a node: this node's own, or that of a live peer that it has reached. */
  #advertisedRecord(nodeId: string): SignedPeerRecord | undefined {
    if (this.#own?.record.node_id === nodeId) return this.#own;
    const entry = this.#parts.table.get(nodeId);
    return entry?.level === "verified" && this.stateOf(nodeId) === "alive" ? entry.signed : undefined;
  }

  #failed(error: unknown): void {
    if (this.#stopping.signal.aborted) return;
    this.#parts.logger.error({ err: error }, "gossip failed; will retry in the next round");
  }

  async #every(periodMs: () => number, act: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { signal } = this.#stopping;
    const { clock } = this.#parts;
    while (!signal.aborted) {
      try {
        await act(signal);
      } catch (error) {
        this.#failed(error);
      }
      await clock.sleep(periodMs(), signal).catch(() => undefined);
    }
  }
}
