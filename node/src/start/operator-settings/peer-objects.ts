/**
 * Keeps the `peerObjects` of the federation document in the journal. An object that disappears under the same ArchiveNode
 * was deleted. One that an earlier ArchiveNode had is reported as lost, so that the operator can create it again.
 */
import { isDeepStrictEqual } from "node:util";
import Value from "typebox/value";
import type { ArchiveServices } from "../../archive/archive.ts";
import { type CachedEdits, internalEdit } from "../../archive/edits/edits.ts";
import type { AdminStatus } from "../../contract/admin/admin-api.ts";
import {
  lostPeerId,
  PEER_OBJECT_LIMITS,
  type PeerObject,
  PeerObjectSchema,
} from "../../contract/admin/peer-objects.ts";
import type { NodeIdentity } from "../../federation/identity/node-identity.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";

interface Parts {
  readonly services: Pick<ArchiveServices, "edits" | "peerMarks">;
  readonly document: NodeIdentity["federation"];
  /** `undefined` without an operator. */
  readonly archiveUid: () => string | undefined;
  readonly state: NodeState;
  readonly logger: Pick<Logger, "warn">;
}

const KIND = "peer-object";
const RETRY_MS = 5_000;
/** The archive also starts if no operator responds. */
const WAIT = { longestMs: 120_000, pollMs: 500 } as const;

export class PeerObjects implements Component {
  readonly name = "peers of the cluster";
  readonly #parts: Parts;
  readonly #edits: CachedEdits;
  readonly #updates = new Scheduler({
    schedule: {},
    run: () => this.#update(),
    onError: (error) => this.#retryAfter(error),
  });
  #isStarted = false;

  /** Must be created before the archive starts. */
  constructor(parts: Parts) {
    this.#parts = parts;
    this.#edits = parts.services.edits.cached(KIND);
  }

  get status(): Pick<AdminStatus, "lostPeers"> {
    const lostPeers = this.#lost().slice(0, PEER_OBJECT_LIMITS.reported);
    return lostPeers.length === 0 ? {} : { lostPeers };
  }

  /** Waits for lost peers, because mirrors and campaigns would take their absence for a removal. */
  async start(signal: AbortSignal): Promise<void> {
    const { document, archiveUid, state } = this.#parts;
    if (archiveUid() === undefined) return;
    // Lost blocks apply before the first request.
    await this.#update().catch((error: unknown) => this.#retryAfter(error));
    this.#isStarted = true;
    document.onChange(() => this.#updates.runNow());
    this.#edits.onChange(() => this.#updates.runNow());
    state.check("peers-not-restored", () => {
      const { length } = this.#lost();
      return length === 0 ? undefined : `waiting for the operator to restore ${length} FederationPeers`;
    });
    for (let waitedMs = 0; waitedMs < WAIT.longestMs && this.#lost().length > 0; waitedMs += WAIT.pollMs) {
      await background.pause(WAIT.pollMs, { signal });
    }
    this.#updates.runNow();
    this.#updates.start();
  }

  async stop(): Promise<void> {
    await this.#updates.stop();
  }

  #stored(): readonly PeerObject[] {
    return this.#edits.all().flatMap(({ value }) => (Value.Check(PeerObjectSchema, value) ? value : []));
  }

  #unlisted(): readonly PeerObject[] {
    const listed = new Set(this.#parts.document.current?.peerObjects?.map(({ nodeID }) => nodeID));
    return this.#stored().filter(({ nodeID }) => !listed.has(nodeID));
  }

  /** None before the start, when the journal may still lack what read replicas have. */
  #lost(): readonly PeerObject[] {
    return this.#isStarted ? this.#unlisted().filter((object) => this.#isLost(object)) : [];
  }

  #isLost(object: PeerObject): boolean {
    const { document, services, archiveUid } = this.#parts;
    if (object.isBlocked || services.peerMarks.isBlocked(object.nodeID)) return false;
    return object.archiveUid !== archiveUid() && !document.current?.takenOver?.includes(lostPeerId(object));
  }

  async #update(): Promise<undefined> {
    const { document, services, archiveUid } = this.#parts;
    const listed = document.current?.peerObjects ?? [];
    const changed = listed.filter((object) => !isDeepStrictEqual(object, this.#edits.get(object.nodeID)?.value));
    const removed = this.#unlisted().filter((object) => !this.#isLost(object));
    if (changed.length + removed.length === 0) return;
    // The operator creates no object for a blocked peer, so the archive takes the block over.
    for (const object of removed.filter((one) => one.isBlocked && one.archiveUid !== archiveUid())) {
      await services.peerMarks.setBlocked(object.nodeID, true, "");
    }
    await services.edits.write(
      ...changed.map((object) => internalEdit(KIND, object.nodeID, object)),
      ...removed.map(({ nodeID }) => internalEdit(KIND, nodeID, null)),
    );
  }

  #retryAfter(error: unknown): number {
    this.#parts.logger.warn({ err: error }, "could not store the peers of the cluster; retrying");
    return RETRY_MS;
  }
}
