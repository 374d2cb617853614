/**
 * The node's own peer record. It is created on first use and persisted with its sequence number. It is reissued when
 * its content changes or a third of its lifetime has passed. Other nodes accept a record only if its sequence number is
 * higher than that of the one they have. So it is also reissued after each start: the data folder may be an older copy,
 * and peers may have a later record with another address.
 */
import { readFile } from "node:fs/promises";
import Value from "typebox/value";
import { canonicalJson } from "../../contract/cryptography/canonical-json.ts";
import { toldMoves } from "../../contract/identity/moves.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import { certificateKey } from "../../platform/outgoing/spki.ts";
import { ASFP_FEATURES, ASFP_LIMITS, ASFP_VERSIONS } from "../../protocol/limits.ts";
import {
  type PeerRecord,
  type SignedPeerRecord,
  SignedPeerRecordSchema,
  signPeerRecord,
} from "../../protocol/peer-record.ts";
import { isAhead } from "../../protocol/signed-versions.ts";
import type { NodeKeys } from "../identity/key-files.ts";

/** With longer endpoints, a record has space for only one move. */
const LONG_ENDPOINT_CHARS = 500;
/** Enough for the sequence number, the times and the signature of a record. */
const ENVELOPE_BYTES = 256;
const REFRESH_AFTER_MS = ASFP_LIMITS.recordLifetimeMs / 3;

export interface OwnRecordSource {
  /** Where it is kept. */
  readonly file: string;
  readonly keys: () => NodeKeys;
  /** The advertised base URL. */
  readonly endpoint: () => string;
  /** The mTLS endpoint, if any. Omitted if both endpoints together exceed the length limit of one URL. */
  readonly mtlsEndpoint?: () => string | undefined;
  /** Where the node accepts tunnels, if anywhere. It is omitted likewise, but after the mTLS endpoint. */
  readonly tunnelEndpoint?: string | undefined;
  /** Read again for each record. */
  readonly capabilities: readonly string[];
  /** The archive's name. */
  readonly name?: () => string | undefined;
  /** Version of the program. */
  readonly program: string;
  /** The free space to advertise, given the previously advertised value; if absent, none is advertised. */
  readonly freeBytes?: (before: number | undefined) => number | undefined;
  /** Overrides `ASFP_FEATURES`. */
  readonly features?: readonly string[];
  readonly nowMs: () => number;
  readonly fence?: WriteFence | undefined;
}

export class OwnRecord {
  readonly #source: OwnRecordSource;
  #kept: SignedPeerRecord | undefined;
  #isFirst = true;
  /** Lowest incarnation that the record may have. */
  #refuted = 0;
  #isLeaving = false;
  /** Serialised, so that no sequence number is used twice. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(source: OwnRecordSource) {
    this.#source = source;
  }

  current(): Promise<SignedPeerRecord> {
    const turn = this.#last.then(() => this.#currentOrNew());
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  /** Refutes a suspicion by raising the incarnation, unless it is already higher. */
  refute(incarnation: number): Promise<SignedPeerRecord> {
    this.#refuted = Math.max(this.#refuted, incarnation + 1);
    return this.current();
  }

  /** Marks the record as leaving for the rest of this process. */
  leave(): Promise<SignedPeerRecord> {
    this.#isLeaving = true;
    return this.current();
  }

  async #currentOrNew(): Promise<SignedPeerRecord> {
    const { file, keys, nowMs, fence } = this.#source;
    const isFirst = this.#isFirst;
    if (isFirst) this.#kept ??= await readOwnRecord(file);
    const content = this.#content();
    if (fence?.mayWrite() === false && this.#kept && allowsHandshakes(this.#kept.record, content, nowMs()))
      return this.#kept;
    this.#isFirst = false;
    const valid = this.#kept !== undefined && isCurrent(this.#kept.record, content, nowMs()) ? this.#kept : undefined;
    if (valid !== undefined && !isFirst) return valid;
    const issuedAt = nowMs();
    const seq = Math.max((this.#kept?.record.seq ?? 0) + 1, issuedAt);
    const times = { issued_at: issuedAt, expires_at: issuedAt + ASFP_LIMITS.recordLifetimeMs };
    const signed = signPeerRecord({ ...content, seq, ...times }, keys().serviceKey);
    try {
      await writeDurably(file, `${JSON.stringify(signed)}\n`);
    } catch (error) {
      // On a full volume, the stored record still serves.
      if (valid === undefined) throw error;
      return valid;
    }
    this.#kept = signed;
    return signed;
  }

  #content(): Omit<PeerRecord, "seq" | "issued_at" | "expires_at"> {
    const { keys, capabilities, program, features, freeBytes } = this.#source;
    const free = freeBytes?.(this.#kept?.record.capacity?.free_bytes);
    const { nodeId, delegation, tls, moves } = keys();
    const incarnation = Math.max(this.#refuted, this.#kept?.record.incarnation ?? 0);
    const { endpoints, urlChars } = endpointsOf(this.#source);
    const content = {
      node_id: nodeId,
      ...endpoints,
      capabilities: [...capabilities],
      versions: [...ASFP_VERSIONS],
      features: [...(features ?? ASFP_FEATURES)],
      program,
      delegation: { delegation: delegation.delegation, sig: delegation.sig },
      tls_spki: [certificateKey(tls.cert)],
      ...(free === undefined ? {} : { capacity: { free_bytes: free } }),
      ...(incarnation === 0 ? {} : { incarnation }),
      // Moves are advertised permanently, because a peer may have been offline for years.
      ...toldMoves(nodeId, moves, urlChars > LONG_ENDPOINT_CHARS ? 1 : undefined),
      ...(this.#isLeaving ? { leaving: true } : {}),
    };
    const name = this.#source.name?.();
    const hasRoom = Buffer.byteLength(JSON.stringify({ ...content, name })) <= ASFP_LIMITS.recordBytes - ENVELOPE_BYTES;
    return name !== undefined && hasRoom ? { ...content, name } : content;
  }
}

/** The endpoints that fit into a record, and the length of all. */
function endpointsOf({ tunnelEndpoint, ...source }: OwnRecordSource) {
  const endpoint = source.endpoint();
  const mtlsEndpoint = source.mtlsEndpoint?.();
  const withTunnel = endpoint.length + (tunnelEndpoint?.length ?? 0);
  const urlChars = withTunnel + (mtlsEndpoint?.length ?? 0);
  const endpoints = {
    endpoint,
    ...(mtlsEndpoint === undefined || urlChars > ASFP_LIMITS.urlChars ? {} : { mtls_endpoint: mtlsEndpoint }),
    ...(tunnelEndpoint === undefined || withTunnel > ASFP_LIMITS.urlChars ? {} : { tunnel_endpoint: tunnelEndpoint }),
  };
  return { endpoints, urlChars };
}

type Credentials = Pick<PeerRecord, "delegation" | "tls_spki" | "endpoint">;

function allowsHandshakes(held: PeerRecord, present: Credentials, nowMs: number): boolean {
  const textOf = ({ delegation, tls_spki, endpoint }: Credentials) => canonicalJson({ delegation, tls_spki, endpoint });
  return nowMs < held.expires_at && textOf(held) === textOf(present);
}

function isCurrent(held: PeerRecord, content: object, nowMs: number): boolean {
  const age = nowMs - held.issued_at;
  const { seq: _seq, issued_at: _issued, expires_at: _expires, ...heldContent } = held;
  // Peers check only the date against their clocks, so the sequence number never has to go back.
  if (isAhead(held.issued_at, nowMs)) return false;
  return age < REFRESH_AFTER_MS && canonicalJson(heldContent) === canonicalJson(content);
}

/** A damaged file is treated like a missing one. The sequence number then starts from the current time. */
export async function readOwnRecord(file: string): Promise<SignedPeerRecord | undefined> {
  try {
    const value: unknown = JSON.parse(await readFile(file, "utf8"));
    return Value.Check(SignedPeerRecordSchema, value) ? value : undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || error instanceof SyntaxError) return undefined;
    throw error;
  }
}
