/** Calls peers by node id. The link to a peer is created on the first call. */

import type { Duplex } from "node:stream";
import { messageOf } from "../../contract/coded-error.ts";
import { PEER_ROUTES, type PeerRoute } from "../../contract/reports/federation-reports.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { OutgoingResponse } from "../../platform/outgoing/channel.ts";
import { PeerError, peerText } from "../../platform/outgoing/errors.ts";
import { parseJsonBody, readUpTo } from "../../platform/outgoing/read-body.ts";
import type { DialTarget } from "../../platform/outgoing/tls-dialler.ts";
import { REVERSE } from "../../protocol/reverse.ts";
import { type HandshakeResult, handshake } from "./handshake-client.ts";
import type { PeerCall, PeerResponse } from "./peer-calls.ts";
import { type HandshakeObserver, PeerLink, type PeerLinkParts } from "./peer-link.ts";
import type { IdentifiedPeer, PeerLinks } from "./peer-links.ts";
import { handshakeResultOf, reportedError, significantFailures } from "./route-failures.ts";
import { firstWorkingRoute } from "./route-race.ts";
import { type Route, targetOf } from "./routes.ts";

const IDENTIFY_MS = 10_000;
const PROBLEM_BYTES = 8 * 1024;
const STATES = ["closed", "open", "half_open"] as const;

/** The routes that a diagnosis tries, and a handshake on one of them. */
export interface RouteTest {
  readonly routes: readonly Route[];
  /** @throws {PeerError} also if the peer does not admit this node */
  readonly handshake: (route: Route, observer: HandshakeObserver) => Promise<void>;
}

export class OutgoingPeers implements PeerLinks {
  readonly #parts: PeerLinkParts;
  readonly #links = new Map<string, PeerLink>();

  constructor(parts: PeerLinkParts) {
    this.#parts = parts;
    // Prevents a leak: in a public federation, untrusted peers come and go indefinitely, each with a link.
    parts.table.onChange(({ kind, entry }) => {
      if (kind === "forgotten") this.#end([entry.nodeId]).catch(() => undefined);
    });
  }

  async json(nodeId: string, call: PeerCall, { maxBytes, signal }: { maxBytes: number; signal: AbortSignal }) {
    const { bytes, ...answer } = await this.#call(nodeId, call, signal, async ({ body, check, status, headers }) => {
      // A truncated response counts as a connection failure, like a missing one.
      const bytes = await readUpTo(bodyOf(body, call.path, signal), maxBytes);
      await check?.(bytes);
      return { status, headers, bytes };
    });
    // An error body may not be JSON, because a proxy may have sent its own error page.
    const isJson = (answer.headers["content-type"] ?? "").includes("json");
    return { ...answer, body: isJson || answer.status < 300 ? parseJsonBody(bytes) : undefined };
  }

  async stream(
    nodeId: string,
    call: PeerCall,
    signal: AbortSignal,
  ): Promise<PeerResponse & { readonly body: AsyncIterable<Uint8Array> }> {
    const { status, headers, body } = await this.#call(nodeId, call, signal, async (response) => response);
    return { status, headers, body: bodyOf(body, call.path, signal) };
  }

  /**
   * Sends a request that turns its connection into a byte stream. The signal applies only until then.
   *
   * @throws {PeerError} also if the peer refuses
   * @throws the signal's reason
   */
  async upgrade(nodeId: string, path: string, signal: AbortSignal): Promise<Duplex> {
    const request = { method: "GET", path, headers: {}, upgrade: REVERSE.upgrade } as const;
    const { stream, status, body } = await this.#link(nodeId).call(request, signal, async (response) => response);
    if (stream !== undefined) return stream;
    const problem = await readUpTo(body, PROBLEM_BYTES)
      .then(parseJsonBody)
      .catch(() => undefined);
    const { detail } = (problem ?? {}) as { readonly detail?: unknown };
    throw new PeerError("BAD_ANSWER", { reason: typeof detail === "string" ? peerText(detail) : `status ${status}` });
  }

  async connect(nodeId: string, signal: AbortSignal): Promise<void> {
    await this.#link(nodeId).connect(signal);
  }

  withoutSession(nodeId: string, path: string, { maxBytes, signal }: { maxBytes: number; signal: AbortSignal }) {
    return this.#link(nodeId).withoutSession(path, maxBytes, signal);
  }

  /** The time since the last call to the peer succeeded; infinite if one has failed since. */
  silentMs(nodeId: string): number {
    return Math.abs(this.#parts.nowMs() - (this.#links.get(nodeId)?.respondedMs ?? Number.NEGATIVE_INFINITY));
  }

  isConnected(nodeId: string): boolean {
    return this.#links.get(nodeId)?.isConnected === true;
  }

  rttMs(nodeId: string): number | undefined {
    return this.#links.get(nodeId)?.rttMs;
  }

  resetBackoff(nodeId: string): void {
    this.#links.get(nodeId)?.resetBackoff();
  }

  /** The next call starts with a handshake, which tries all routes. Running calls may finish. */
  endSession(nodeId: string): void {
    this.#links.get(nodeId)?.endSession();
  }

  /** For a change of the address filter, which a session applies as it was at its handshake. */
  reconnect(): void {
    for (const link of this.#links.values()) {
      link.endSession();
      link.resetBackoff();
    }
  }

  /** The route in use; `undefined` without a session. */
  routeOf(nodeId: string): PeerRoute | undefined {
    return this.#links.get(nodeId)?.route;
  }

  async identify(endpoint: string, isAuthored: boolean, signal: AbortSignal): Promise<IdentifiedPeer> {
    const { table, handshakeEnded, dialBacks, seeds } = this.#parts;
    const { working, failures } = await firstWorkingRoute(routesAt(endpoint, isAuthored), {
      attempt: (route, { onConnected }) => this.#identifyAt(targetOf(route, this.#parts, { onConnected }), signal),
      discard: () => undefined,
    });
    for (const { error } of significantFailures(failures, working?.route)) handshakeEnded(handshakeResultOf(error));
    if (working === undefined) throw reportedError(failures);
    const { admission, nodeId, signed } = working.result;
    if (isAuthored && seeds?.proven(nodeId, working.route) === true) this.resetBackoff(nodeId);
    table.learn(signed, "verified", "handshake");
    handshakeEnded("identified");
    const announced = working.route.kind === "tunnel" ? signed.record.tunnel_endpoint : undefined;
    const advertised = announced ?? signed.record.endpoint;
    if (isAuthored && URL.canParse(advertised)) dialBacks.vouch(nodeId, advertised);
    if ("session" in admission) return { nodeId, signed, endpoint, admission: "accepted" };
    return { nodeId, signed, endpoint, admission: admission.refusal.details.status };
  }

  testOf(nodeId: string, signal: AbortSignal): RouteTest {
    const link = this.#link(nodeId);
    return { routes: link.routes(), handshake: (route, observer) => link.test(route, observer, signal) };
  }

  /** Accepts any node at an address that a user has entered. */
  testOfAddress(endpoint: string, signal: AbortSignal): RouteTest {
    return {
      routes: routesAt(endpoint, true),
      handshake: async (route, { onSecured, onProven, ...progress }) => {
        const result = await this.#identifyAt(targetOf(route, this.#parts, progress), signal, onSecured);
        onProven?.(result);
        if ("refusal" in result.admission) throw result.admission.refusal;
      },
    };
  }

  /** How far the clocks of the connected peers are ahead of this node's. */
  clockOffsets(except: string | undefined): readonly number[] {
    return [...this.#links].flatMap(([nodeId, link]) => (nodeId === except ? [] : (link.clockAheadMs ?? [])));
  }

  /** The time by the clock of a peer that has been connected since the start, in epoch milliseconds. */
  timeOf(nodeId: string): number | undefined {
    return this.#links.get(nodeId)?.peerTimeMs;
  }

  /** The latest time by the clocks of this node and these peers; `undefined` if none of them is connected. */
  latestTimeMs(nodeIds: readonly string[]): number | undefined {
    const connected = nodeIds.filter((nodeId) => this.#links.get(nodeId)?.isConnected === true);
    const times = connected.flatMap((nodeId) => this.timeOf(nodeId) ?? []);
    return times.length === 0 ? undefined : Math.max(Date.now(), ...times);
  }

  /** The connection of the result is closed. */
  async #identifyAt(target: DialTarget, signal: AbortSignal, onSecured?: () => void): Promise<HandshakeResult> {
    signal.throwIfAborted();
    const timeout = AbortSignal.timeout(IDENTIFY_MS);
    try {
      const result = await handshake(
        this.#parts,
        target,
        undefined,
        () => {
          onSecured?.();
          return undefined;
        },
        anySignal([signal, timeout]),
      );
      await result.channel.destroy();
      return result;
    } catch (error) {
      if (!timeout.aborted || signal.aborted || error instanceof PeerError) throw error;
      throw new PeerError("UNREACHABLE", {
        endpoint: target.endpoint,
        reason: `no handshake within ${IDENTIFY_MS} ms`,
        isHandshakeLate: true,
      });
    }
  }

  /** Closes the links to peers that are no longer admitted. */
  async endRefused(): Promise<void> {
    await Promise.all([...this.#links].map(([nodeId, link]) => this.#follow(nodeId, link)));
    const { trust, table } = this.#parts;
    const refused = [...this.#links.keys()].filter((nodeId) => !trust.isAdmitted(nodeId));
    // A peer that is no longer called would keep its last failure, and show it again when it is unblocked.
    for (const nodeId of refused) if (!trust.mayDial(nodeId)) table.clearFailure(nodeId);
    await this.#end(refused);
  }

  async close(): Promise<void> {
    await this.#end([...this.#links.keys()]);
  }

  breakers(): Readonly<Record<(typeof STATES)[number], number>> {
    const count = (state: (typeof STATES)[number]) =>
      [...this.#links.values()].filter((link) => link.breaker === state).length;
    return { closed: count("closed"), open: count("open"), half_open: count("half_open") };
  }

  /** The number of connected peers by route. */
  routes(): ReadonlyMap<PeerRoute, number> {
    const used = [...this.#links.values()].map((link) => link.route);
    return new Map(PEER_ROUTES.map((route) => [route, used.filter((one) => one === route).length]));
  }

  /** The number of connected peers by authentication method. */
  profiles(): Readonly<Record<"mtls" | "token", number>> {
    const connected = [...this.#links.values()].filter((link) => link.isConnected);
    const mtls = connected.filter((link) => link.isByCertificate).length;
    return { mtls, token: connected.length - mtls };
  }

  /**
   * A peer that moves to another identity keeps its sessions, so the link to it continues under the new node id. It
   * replaces any link to the new node id that has no session yet.
   */
  async #follow(nodeId: string, link: PeerLink): Promise<void> {
    const successor = this.#parts.successorOf(nodeId);
    if (successor === undefined || this.isConnected(successor) || !this.#parts.trust.isAdmitted(successor)) return;
    const replaced = this.#links.get(successor);
    this.#links.delete(nodeId);
    this.#links.set(successor, link);
    link.follow(successor);
    await replaced?.destroy();
  }

  async #end(nodeIds: readonly string[]): Promise<void> {
    const links = nodeIds.flatMap((nodeId) => this.#links.get(nodeId) ?? []);
    for (const nodeId of nodeIds) this.#links.delete(nodeId);
    await Promise.all(links.map((link) => link.destroy()));
  }

  #call<T>(
    nodeId: string,
    { headers, body, ...call }: PeerCall,
    signal: AbortSignal,
    take: (response: OutgoingResponse) => Promise<T>,
  ): Promise<T> {
    const isBytes = body instanceof Uint8Array;
    const sent = body === undefined ? {} : { body: isBytes ? body : JSON.stringify(body) };
    const type = body === undefined || isBytes ? {} : { "content-type": "application/json" };
    return this.#link(nodeId).call({ ...call, headers: { ...headers, ...type }, ...sent }, signal, async (response) =>
      take((await this.#parts.refused?.inspect(nodeId, call, response, signal)) ?? response),
    );
  }

  #link(nodeId: string): PeerLink {
    const held = this.#links.get(nodeId);
    if (held !== undefined) return held;
    const link = new PeerLink(nodeId, this.#parts);
    // No link is kept for a peer that is not admitted, because anyone can invent any number of node ids.
    const { trust } = this.#parts;
    if (trust.mayDial(nodeId) || trust.isAdmitted(nodeId)) this.#links.set(nodeId, link);
    return link;
  }
}

/** An address may be that of the federation port or a web address. */
function routesAt(endpoint: string, isAuthored: boolean): readonly Route[] {
  return (["direct", "tunnel"] as const).map((kind) => ({ kind, endpoint, isAuthored }));
}

/** A broken transfer throws a `PeerError`; an aborted one throws the signal's reason. */
async function* bodyOf(body: AsyncIterable<Uint8Array>, path: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  try {
    yield* body;
  } catch (error) {
    if (signal.aborted) throw signal.reason;
    const reason = `the response was interrupted: ${messageOf(error)}`;
    throw new PeerError("UNREACHABLE", { endpoint: path, reason }, { cause: error });
  }
}
