/** Tests the connection to a peer step by step. It observes ordinary handshakes, one on each route. */
import type { PeerCheck, StepResult } from "../../model/peers/peer-check-result.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { PROBE } from "../../protocol/probe.ts";
import { REVERSE } from "../../protocol/reverse.ts";
import type { Peering } from "../create-peering.ts";
import type { RouteTest } from "../peers/outgoing-peers.ts";
import { remainingAfter } from "../peers/route-failures.ts";
import type { Route } from "../peers/routes.ts";
import { PeerSettingsError } from "../settings/errors.ts";
import { checkReport, incomingSteps, type KnownRelay, localRefusal } from "./check-report.ts";
import { routeProblem } from "./route-problem.ts";
import type { Attempt } from "./route-steps.ts";

export interface PeerCheckParts
  extends Pick<Peering, "links" | "trust" | "table" | "names" | "successions" | "isSuspended"> {
  readonly nodeId: () => string;
}

const PROBE_MS = 10_000;
const PROBE_BYTES = 8 * 1024;
const NO_CONTEXT = { othersAheadMs: [], wasNotAdmitted: false };

export class PeerChecks {
  readonly #parts: PeerCheckParts;

  constructor(parts: PeerCheckParts) {
    this.#parts = parts;
  }

  /**
   * @param subject - a node id, or a base URL that an administrator has entered
   * @throws {PeerSettingsError} `OWN_NODE_ID`
   * @throws the signal's reason
   */
  readonly check = (subject: string, signal: AbortSignal): Promise<PeerCheck> =>
    subject.startsWith("https://") ? this.#ofAddress(subject, signal) : this.#ofPeer(subject, signal);

  /** A peer that is blocked, suspended or not approved is not contacted. */
  async #ofPeer(anyId: string, signal: AbortSignal): Promise<PeerCheck> {
    const { links, table, names, successions } = this.#parts;
    const nodeId = successions.current(anyId);
    if (nodeId === this.#parts.nodeId()) throw new PeerSettingsError("OWN_NODE_ID", { nodeId });
    const refusal = this.#localRefusal(nodeId);
    const attempts = refusal.length > 0 ? [] : await attemptAll(links.testOf(nodeId, signal), signal);
    const works = attempts.some(({ error }) => error === undefined);
    const entry = table.get(nodeId);
    return checkReport({
      nodeId,
      name: names.of(nodeId),
      attempts,
      entry,
      relays: this.#relaysExcept(nodeId),
      steps: works ? await this.#incoming(nodeId, signal) : refusal,
      othersAheadMs: links.clockOffsets(nodeId),
      wasNotAdmitted: entry?.failure?.reason === "NotAdmitted",
    });
  }

  async #ofAddress(endpoint: string, signal: AbortSignal): Promise<PeerCheck> {
    const { links, names } = this.#parts;
    const attempts = await attemptAll(links.testOfAddress(endpoint, signal), signal);
    const nodeId = attempts.find(({ proven }) => proven !== undefined)?.proven?.nodeId;
    return checkReport({
      nodeId: nodeId ?? null,
      name: nodeId === undefined ? new URL(endpoint).host : names.of(nodeId),
      attempts,
      relays: [],
      steps: nodeId === undefined ? [] : this.#localRefusal(nodeId),
      othersAheadMs: links.clockOffsets(nodeId),
      wasNotAdmitted: false,
    });
  }

  #relaysExcept(subject: string): readonly KnownRelay[] {
    const { table, trust, names, isSuspended } = this.#parts;
    return table
      .all()
      .filter(({ nodeId, signed }) => nodeId !== subject && signed?.record.features.includes(REVERSE.relayFeature))
      .filter(({ nodeId }) => trust.admits(nodeId).kind === "trusted" && !isSuspended(nodeId))
      .map(({ nodeId, failure }) => ({ name: names.of(nodeId), isDown: failure !== undefined }));
  }

  #localRefusal(nodeId: string): readonly StepResult[] {
    const { trust, isSuspended } = this.#parts;
    const refusal = localRefusal(trust.admits(nodeId), isSuspended(nodeId));
    return refusal === undefined ? [] : [refusal];
  }

  /** This call also restores the regular connection, without waiting for its backoff. */
  async #incoming(nodeId: string, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { links } = this.#parts;
    links.resetBackoff(nodeId);
    const call = { method: "POST", path: PROBE.path, body: { node_id: this.#parts.nodeId() } } as const;
    const within = anySignal([signal, AbortSignal.timeout(PROBE_MS)]);
    const response = await links.json(nodeId, call, { maxBytes: PROBE_BYTES, signal: within }).catch(() => undefined);
    return response === undefined ? [] : incomingSteps(response.status, response.body);
  }
}

/** All addresses are tried at once. A tunnel waits for the direct route to its address, which may make it needless. */
async function attemptAll({ routes, handshake }: RouteTest, signal: AbortSignal): Promise<Attempt[]> {
  const direct = new Map(
    routes.filter(({ kind }) => kind === "direct").map((route) => [route.endpoint, attempt(route, handshake)]),
  );
  const attempts = await Promise.all(
    routes.map(async (route) => {
      const before = route.stream === undefined ? await direct.get(route.endpoint) : undefined;
      if (route.kind === "direct") return before;
      return before === undefined || mayHideTunnel(before, route) ? attempt(route, handshake) : undefined;
    }),
  );
  signal.throwIfAborted();
  return attempts.filter((one) => one !== undefined);
}

function mayHideTunnel(direct: Attempt, tunnel: Route): boolean {
  if (direct.error === undefined || direct.proven !== undefined) return false;
  const { code } = routeProblem(direct, NO_CONTEXT);
  const isArchive = code === "other-archive" || code === "own-address" || code === "clock-off";
  return !isArchive && remainingAfter([tunnel], direct).length > 0;
}

async function attempt(route: Route, handshake: RouteTest["handshake"]): Promise<Attempt> {
  let seen: Attempt = { route, wasConnected: false, wasSecured: false, error: undefined };
  const note = (more: Partial<Attempt>) => {
    seen = { ...seen, ...more };
  };
  await handshake(route, {
    onPlanned: ({ addresses, proxy }) => note({ plan: { addresses, proxy: proxy?.origin } }),
    onConnected: () => note({ wasConnected: true }),
    onSecured: () => note({ wasSecured: true }),
    onProven: ({ nodeId, clockAheadMs }) => note({ proven: { nodeId, clockAheadMs } }),
  }).catch((error: unknown) => note({ error }));
  return seen;
}
