/**
 * Regularly confirms to each primary that it may keep writing. A primary needs that if it has a successor, a replica that was
 * chosen to replace it. Also tells the reconciler what a failover depends on: since when the primary has not served, and
 * whether the last confirmation of a primary that is being replaced has expired. See docs/internals/fencing.md.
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
  /**
   * Looks up an archive's present primary and the replica that would replace it, by `namespace/name` of the ArchiveNode.
   * Returns `undefined` if the primary needs no confirmations.
   */
  readonly archive: (node: string) => FencedArchive | undefined;
  /** Whether this operator process is certain, at this moment, that it still holds the Lease of the leader election. */
  readonly isLeading: () => boolean;
  /** Makes the operator contact the pod with this UID at once, to deliver its pending configuration and to fetch its status. */
  readonly pollNow: (uid: string) => void;
  /** Called with unexpected errors. A failed request to a pod is expected, and is not passed here. */
  readonly failed: (error: unknown) => void;
}

/** What the operator has observed of one archive's primary during one term, that is, from one promotion to the next. */
interface Watch {
  readonly node: string;
  readonly id: string;
  readonly term: number;
  readonly ended: AbortController;
  /** Of the primary record at the last reconcile. An earlier one, as after `kubectl replace`, may lack a revocation. */
  revision: number;
  ticket?: string | undefined;
  hasServed?: boolean;
  downSince?: string | undefined;
  hasAnswered?: boolean;
  silentSince?: string | undefined;
  /**
   * When this process first saw, by the monotonic clock, that the replica which is to take over has stopped confirming the
   * old primary. The wait for that primary's last confirmation to expire counts from here.
   */
  acknowledgedMs?: number | undefined;
  hasExpired?: boolean;
  isWatchingSuccessor?: boolean;
}

const PERIOD_MS = 10_000;
/**
 * How long an idle connection to a primary is kept: longer than `PERIOD_MS`, so that the next confirmation can reuse it, and
 * shorter than the 15 s after which a node closes it.
 */
export const CONFIRMER_KEEP_ALIVE_MS = 13_000;
const RETRY_MS = 2_000;
const SUCCESSOR_PERIOD_MS = 1_000;
/**
 * How long the operator waits after the last possible confirmation of the old primary, until that has surely stopped writing.
 * The extra 3 s cover clocks that run at different rates, and a response that is still on its way to a client.
 */
const EXPIRY_MS = CONFIRMATION_MS + 3_000;
const PUBLISHER = "confirmer";

/** What one call says about the primary. */
interface Outcome {
  readonly hasAnswered?: boolean;
  readonly isServing: boolean;
}

/** A missing pod is neither an answer nor a silence. */
const WITHOUT_ADDRESS = { absent: { isServing: false }, starting: { hasAnswered: true, isServing: false } } as const;

/** A pod that responds with an error may only lack the route, or refuse the operator's certificate. */
function outcomeOf(error: AdminError, { isReady }: FencedPod): Outcome {
  return { hasAnswered: !isSilence(error), isServing: error.code === "BAD_ANSWER" && isReady };
}

function note(watch: Watch, calledAt: string, { hasAnswered, isServing }: Outcome): void {
  watch.hasServed ||= isServing;
  watch.downSince = isServing ? undefined : (watch.downSince ?? calledAt);
  if (hasAnswered === undefined) return;
  watch.hasAnswered = hasAnswered;
  watch.silentSince = hasAnswered ? undefined : (watch.silentSince ?? calledAt);
}

export class Confirmer {
  readonly #deps: ConfirmerDeps;
  readonly #watches = new Map<string, Watch>();
  #isStopped = false;

  constructor(deps: ConfirmerDeps) {
    this.#deps = deps;
  }

  /**
   * Starts or stops confirming to an archive's primary that it may write, according to the archive's present state. Call this
   * in each reconcile.
   *
   * @param node - `namespace/name` of the ArchiveNode
   */
  update(node: string): void {
    const archive = this.#isStopped ? undefined : this.#deps.archive(node);
    const before = this.#watches.get(node);
    if (before?.id === archive?.id) {
      if (before !== undefined && archive !== undefined) before.revision = archive.revision;
      return;
    }
    before?.ended.abort();
    this.#watches.delete(node);
    this.#deps.facts.put("contact", node, PUBLISHER, undefined);
    if (archive === undefined) return;
    const watch = {
      node,
      id: archive.id,
      term: archive.term,
      revision: archive.revision,
      ended: new AbortController(),
    };
    this.#watches.set(node, watch);
    this.#watchPrimary(watch).catch(this.#deps.failed);
  }

  /** Waits until the signal aborts, and then stops confirming the primaries of all archives. */
  async run(signal: AbortSignal): Promise<void> {
    await aborted(signal);
    this.#isStopped = true;
    for (const { ended } of this.#watches.values()) ended.abort();
  }

  #archiveOf({ node, id, revision, ended }: Watch): FencedArchive | undefined {
    const archive = this.#deps.archive(node);
    return archive?.id === id && archive.revision >= revision && !ended.signal.aborted ? archive : undefined;
  }

  async #watchPrimary(watch: Watch): Promise<void> {
    const { signal } = watch.ended;
    while (!signal.aborted) {
      if (await this.#callPrimary(watch)) await this.#callPrimary(watch);
      this.#publish(watch);
      if (!watch.isWatchingSuccessor) this.#watchSuccessor(watch).catch(this.#deps.failed);
      const isWell = watch.ticket !== undefined && watch.downSince === undefined;
      await pause(this.#deps.clock, isWell ? PERIOD_MS : RETRY_MS, signal);
    }
  }

  /**
   * Calls the primary once. Each of its responses has a ticket, and sending that back in the next call confirms that it may
   * keep writing.
   *
   * @returns whether the primary needs a confirmation now, so that the caller should call again at once with the new ticket
   */
  async #callPrimary(watch: Watch): Promise<boolean> {
    const { client, clock, isLeading } = this.#deps;
    const { term, ticket, ended } = watch;
    watch.ticket = undefined;
    const archive = this.#archiveOf(watch);
    if (archive === undefined) return false;
    const { primary } = archive;
    const calledAt = wholeSeconds(new Date(clock.now()));
    if (typeof primary === "string") {
      note(watch, calledAt, WITHOUT_ADDRESS[primary]);
      return false;
    }
    // A confirmation counts from the moment at which the primary issued the ticket. Leadership is checked after the ticket
    // was received, so every confirmation by this process counts from before another operator became the leader.
    const mayConfirm = isLeading() && archive.revokedChoice === undefined;
    try {
      const request = mayConfirm && ticket !== undefined ? { term, ticket } : { term };
      const response = await client.confirm(primary, request, ended.signal);
      note(watch, calledAt, { hasAnswered: true, isServing: primary.isReady });
      watch.ticket = response.ticket;
      return mayConfirm && response.isNeeded;
    } catch (error) {
      if (!(error instanceof AdminError)) this.#deps.failed(error);
      else if (error.code !== "NO_CREDENTIALS") note(watch, calledAt, outcomeOf(error, primary));
      return false;
    }
  }

  /** Polls the replica that would take over, as long as the primary does not serve or its right to write is revoked. */
  async #watchSuccessor(watch: Watch): Promise<void> {
    watch.isWatchingSuccessor = true;
    for (;;) {
      const archive = this.#archiveOf(watch);
      if (archive === undefined || (watch.downSince === undefined && archive.revokedChoice === undefined)) break;
      watch.hasExpired = await this.#callSuccessor(watch, archive);
      this.#publish(watch);
      await pause(this.#deps.clock, SUCCESSOR_PERIOD_MS, watch.ended.signal);
    }
    watch.isWatchingSuccessor = false;
  }

  /**
   * Asks the successor (the replica that is to take over) whether it has learnt that the primary's right to write is revoked,
   * and so has stopped confirming that primary.
   *
   * @returns whether the successor may be promoted: it has said so again in reply to a request that was sent at least
   *   `EXPIRY_MS` after it first did. Waiting alone is not enough, because it may have died meanwhile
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
   * Fetches the `role` part of a pod's status. If it differs from the report that the reconciler has, the pod is polled at
   * once to update that report, because routine polls are a minute or more apart.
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

  #publish(watch: Watch): void {
    const { node, term, ended, hasAnswered = false, silentSince, hasServed, downSince, hasExpired = false } = watch;
    if (ended.signal.aborted) return;
    const contact = { term, hasAnswered, silentSince, hasServed, downSince, hasExpired };
    this.#deps.facts.put("contact", node, PUBLISHER, contact);
  }
}
