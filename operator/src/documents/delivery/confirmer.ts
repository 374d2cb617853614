/**
 * Confirms each primary that has a successor, and publishes what a failover needs to know: since when the primary is
 * silent, and whether the confirmations of a revoked term have expired. See docs/internals/fencing.md.
 *
 * Each archive has loops of its own, so dead pods delay no other archive.
 */
import { aborted } from "@archivestream/kube-runtime/client/aborted.ts";
import { type Clock, pause } from "@archivestream/kube-runtime/client/clock.ts";
import { CONFIRMATION_MS, type RoleReport } from "@archivestream/node/contract";
import type { FactBoard } from "../../model/facts.ts";
import { wholeSeconds } from "../../model/kstatus.ts";
import type { AdminClient } from "./client.ts";
import { AdminError, isSilence } from "./errors.ts";
import type { FencedArchive, FencedPod } from "./fenced-archive.ts";

export interface ConfirmerDeps {
  readonly client: Pick<AdminClient, "confirm" | "status">;
  readonly facts: FactBoard;
  readonly clock: Clock;
  /** Reads the present record and pods, by `namespace/name` of the ArchiveNode. */
  readonly archive: (node: string) => FencedArchive | undefined;
  /** Whether this process can prove at this moment that it holds the Lease. */
  readonly isLeading: () => boolean;
  /** Makes the poller deliver documents to the pod with this UID, and publish its report. */
  readonly pollNow: (uid: string) => void;
  /** Called with errors other than failed requests. */
  readonly failed: (error: unknown) => void;
}

/** What is known about one term of one archive. */
interface Watch {
  readonly node: string;
  readonly id: string;
  readonly term: number;
  readonly ended: AbortController;
  ticket?: string | undefined;
  hasAnswered?: boolean;
  silentSince?: string | undefined;
  /** Monotonic time at which this process first saw that the successor confirms the term no more. */
  acknowledgedMs?: number | undefined;
  hasExpired?: boolean;
  isWatchingSuccessor?: boolean;
}

const PERIOD_MS = 10_000;
/** How long an idle connection is kept: longer than the period, and shorter than the 15 s for which nodes keep it. */
export const CONFIRMER_KEEP_ALIVE_MS = 13_000;
const RETRY_MS = 2_000;
const SUCCESSOR_PERIOD_MS = 1_000;
/** The margin covers clocks that run at different rates, and a response that is on its way to a client. */
const EXPIRY_MS = CONFIRMATION_MS + 3_000;
const PUBLISHER = "confirmer";

export class Confirmer {
  readonly #deps: ConfirmerDeps;
  readonly #watches = new Map<string, Watch>();
  #isStopped = false;

  constructor(deps: ConfirmerDeps) {
    this.#deps = deps;
  }

  /** Starts or ends the confirmations of an archive. To be called for each reconcile. */
  update(node: string): void {
    const archive = this.#isStopped ? undefined : this.#deps.archive(node);
    const before = this.#watches.get(node);
    if (before?.id === archive?.id) return;
    before?.ended.abort();
    this.#watches.delete(node);
    this.#deps.facts.put("contact", node, PUBLISHER, undefined);
    if (archive === undefined) return;
    const watch = { node, id: archive.id, term: archive.term, ended: new AbortController() };
    this.#watches.set(node, watch);
    this.#watchPrimary(watch).catch(this.#deps.failed);
  }

  /** Ends all confirmations when the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await aborted(signal);
    this.#isStopped = true;
    for (const { ended } of this.#watches.values()) ended.abort();
  }

  #archiveOf({ node, id, ended }: Watch): FencedArchive | undefined {
    const archive = this.#deps.archive(node);
    return archive?.id === id && !ended.signal.aborted ? archive : undefined;
  }

  async #watchPrimary(watch: Watch): Promise<void> {
    const { signal } = watch.ended;
    while (!signal.aborted) {
      if (await this.#callPrimary(watch)) await this.#callPrimary(watch);
      this.#publish(watch);
      if (!watch.isWatchingSuccessor) this.#watchSuccessor(watch).catch(this.#deps.failed);
      await pause(this.#deps.clock, watch.ticket === undefined ? RETRY_MS : PERIOD_MS, signal);
    }
  }

  /** @returns whether the primary needs its new ticket back at once */
  async #callPrimary(watch: Watch): Promise<boolean> {
    const { client, clock, isLeading } = this.#deps;
    const { term, ticket, ended } = watch;
    watch.ticket = undefined;
    const archive = this.#archiveOf(watch);
    // `silentSince` is kept when the pod is removed, so that tainting its machine does not start the delay again.
    if (archive === undefined || archive.primary === "absent") return false;
    const calledAt = wholeSeconds(new Date(clock.now()));
    const note = (hasAnswered: boolean): void => {
      watch.hasAnswered = hasAnswered;
      watch.silentSince = hasAnswered ? undefined : (watch.silentSince ?? calledAt);
    };
    if (archive.primary === "starting") {
      note(true);
      return false;
    }
    // Checked after the ticket was received, because the confirmation counts from the moment at which it was issued.
    const mayConfirm = isLeading() && archive.revokedChoice === undefined;
    try {
      const request = mayConfirm && ticket !== undefined ? { term, ticket } : { term };
      const response = await client.confirm(archive.primary, request, ended.signal);
      note(true);
      watch.ticket = response.ticket;
      return mayConfirm && response.isNeeded;
    } catch (error) {
      if (!(error instanceof AdminError)) this.#deps.failed(error);
      else if (error.code !== "NO_CREDENTIALS") note(!isSilence(error));
      return false;
    }
  }

  /** Runs while a failover is possible or in progress. */
  async #watchSuccessor(watch: Watch): Promise<void> {
    watch.isWatchingSuccessor = true;
    for (;;) {
      const archive = this.#archiveOf(watch);
      if (archive === undefined || (watch.silentSince === undefined && archive.revokedChoice === undefined)) break;
      watch.hasExpired = await this.#callSuccessor(watch, archive);
      this.#publish(watch);
      await pause(this.#deps.clock, SUCCESSOR_PERIOD_MS, watch.ended.signal);
    }
    watch.isWatchingSuccessor = false;
  }

  /**
   * Asks the successor whether it has stopped confirming the revoked term.
   *
   * @returns whether it may be promoted. That needs a response after the wait, because it may have died meanwhile
   */
  async #callSuccessor(watch: Watch, { successor, revokedChoice }: FencedArchive): Promise<boolean> {
    const { clock, pollNow } = this.#deps;
    if (successor === undefined) return false;
    const askedMs = clock.monotonicMs();
    const role = await this.#roleOf(watch, successor);
    if (role === undefined || revokedChoice === undefined) return false;
    if (role.term !== watch.term || role.fencing?.choice !== revokedChoice || role.fencing.isRevoked !== true) {
      watch.acknowledgedMs = undefined;
      pollNow(successor.uid);
      return false;
    }
    watch.acknowledgedMs ??= clock.monotonicMs();
    return askedMs - watch.acknowledgedMs >= EXPIRY_MS;
  }

  /**
   * Asks a pod for its role. If that differs from its published report, a poll is triggered, because routine polls are a
   * minute or more apart.
   */
  async #roleOf({ node, ended }: Watch, pod: FencedPod): Promise<RoleReport | undefined> {
    const { client, facts, pollNow, failed } = this.#deps;
    const response = await client.status(pod, undefined, ended.signal).catch((error: unknown) => {
      if (!(error instanceof AdminError)) failed(error);
    });
    const role = typeof response === "object" ? response.status.role : undefined;
    const report = facts.of("pod", node).get(pod.podName);
    const published = report?.state === "answered" ? report.status.role : undefined;
    if (JSON.stringify(role) !== JSON.stringify(published)) pollNow(pod.uid);
    return role;
  }

  #publish({ node, term, ended, hasAnswered = false, silentSince, hasExpired = false }: Watch): void {
    if (ended.signal.aborted) return;
    this.#deps.facts.put("contact", node, PUBLISHER, { term, hasAnswered, silentSince, hasExpired });
  }
}
