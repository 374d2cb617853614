/**
 * The interface by which gossip, sync and search call peers: by node id, never by address. Its implementation
 * connects, proves keys, keeps sessions and applies the limits for each peer.
 */
import type { PeerState, TrustLevel } from "../../contract/reports/federation-reports.ts";

export interface PeerCall {
  readonly method: "GET" | "HEAD" | "POST";
  /** Below the base path, with its query: `/sync/changes?collection=default`. */
  readonly path: string;
  /** The path is outside the protocol, and begins at the root of the peer's server. Other programs may not have it. */
  readonly isFromRoot?: boolean;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON; bytes are sent as they are, with the type that `headers` says. */
  readonly body?: unknown;
  /**
   * For `stream`: the response is a file. Its chunks are then large, and each is valid only until the next iteration.
   */
  readonly isFile?: boolean;
  /** The peer may work for over a minute before it responds. Only the signal limits that time. */
  readonly isSlow?: boolean;
}

export interface PeerResponse {
  readonly status: number;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
}

export interface PeerCalls {
  /**
   * Sends a request and parses the complete response as JSON; `body` is `undefined` if it is empty.
   *
   * @param maxBytes - a longer response fails with `ANSWER_TOO_LARGE`
   * @throws {PeerError} if the peer is unreachable, has the wrong identity, does not admit this node, or sends an
   * invalid response. HTTP errors are not thrown: check `status`. @throws the signal's reason
   */
  json(
    nodeId: string,
    call: PeerCall,
    options: { readonly maxBytes: number; readonly signal: AbortSignal },
  ): Promise<PeerResponse & { readonly body: unknown }>;
  /** Like `json`, but streams the body. It ends when `signal` aborts; read it to its end or `return()` it. */
  stream(
    nodeId: string,
    call: PeerCall,
    signal: AbortSignal,
  ): Promise<PeerResponse & { readonly body: AsyncIterable<Uint8Array> }>;
}

/** Adds headers to every request. */
export function withHeaders(calls: PeerCalls, headers: PeerCall["headers"]): PeerCalls {
  const extended = (call: PeerCall): PeerCall => ({ ...call, headers: { ...call.headers, ...headers } });
  return {
    json: (nodeId, call, options) => calls.json(nodeId, extended(call), options),
    stream: (nodeId, call, signal) => calls.stream(nodeId, extended(call), signal),
  };
}

/** The information that services use to select peers. */
export interface KnownPeer {
  readonly nodeId: string;
  readonly state: PeerState;
  readonly trust: TrustLevel;
  /** The trust document currently lists it. */
  readonly isTrusted: boolean;
  /** It is in a group with this archive. */
  readonly isMember?: boolean;
  /** Capabilities that its record lists; empty while it has no record. */
  readonly capabilities: readonly string[];
  /** Protocol features that its record lists. */
  readonly features?: readonly string[];
  /** Capabilities for which the peer is configured to be used; absent means all. */
  readonly roles?: readonly string[];
  /** A session exists, so a call needs no handshake. */
  readonly isConnected: boolean;
  /** Median of the last round trips, milliseconds; `undefined` before the first. */
  readonly rttMs: number | undefined;
  /** From the federation document; default 100. */
  readonly weight: number;
}

/** A peer without a record may support only the original protocol, so it is assumed to support search. */
export function maySearch({ capabilities, roles }: Pick<KnownPeer, "capabilities" | "roles">): boolean {
  return (capabilities.length === 0 || capabilities.includes("search")) && roles?.includes("search") !== false;
}

/**
 * The usable peers: those in the federation document that are not suspended, and in Public mode all discovered ones.
 */
export interface PeerDirectory {
  readonly known: () => readonly KnownPeer[];
}
