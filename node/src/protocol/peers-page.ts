/**
 * Messages of `GET /peers`, which lists, page by page, the peers that a node has reached itself. With the feature
 * `gossip-push`, `POST /peers` returns the same list and also accepts the caller's changes, so that one exchange
 * informs both.
 */
import { createHash } from "node:crypto";
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { SignedRevocationSchema } from "./revocation.ts";
import { SignedSuspicionSchema } from "./suspicion.ts";

/** The limits of protocol section 2.10. */
export const PEERS_PAGE = { records: 500, bytes: 1024 * 1024 } as const;
/** What a caller pushes: its newest changes. A peer that lacks more than those asks for pages. */
export const PEERS_PUSH = { feature: "gossip-push", records: 64, bytes: 512 * 1024 } as const;

/**
 * An entry of the list. One without a record describes a peer that supports only the original protocol, and is ignored.
 */
const ListedPeer = Type.Object({
  node_id: NodeIdSchema,
  record: Type.Optional(Type.Unknown()),
  sig: Type.Optional(Type.Unknown()),
});

/** Suspicions are sent with every exchange, by either side. */
const Suspicions = Type.Optional(Type.Array(SignedSuspicionSchema, { maxItems: 32 }));
const Revocations = Type.Optional(Type.Array(SignedRevocationSchema, { maxItems: 32 }));

export const PeersPushSchema = Type.Object({
  peers: Type.Array(ListedPeer, { maxItems: PEERS_PUSH.records }),
  suspicions: Suspicions,
  revocations: Revocations,
  /** The cursor of the previous page. */
  since: Type.Optional(Type.String({ maxLength: 64 })),
  /**
   * Without a cursor: requests only the changes within this many milliseconds, because the caller recently read another
   * node's complete list. In a large federation two nodes rarely meet twice, and complete lists are megabytes.
   */
  changed_within_ms: Type.Optional(Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })),
  /** Digest of the caller's list. If the server's is the same, no records need to be sent. */
  digest: Type.Optional(Type.String({ maxLength: 71 })),
});
export type PeersPush = Static<typeof PeersPushSchema>;

export const PeersPageSchema = Type.Object({
  peers: Type.Array(ListedPeer, { maxItems: PEERS_PAGE.records }),
  suspicions: Suspicions,
  revocations: Revocations,
  cursor: Type.Optional(Type.String({ maxLength: 64 })),
  more: Type.Optional(Type.Boolean()),
});
export type PeersPage = Static<typeof PeersPageSchema>;

/** A digest of a peer list that is independent of the order of its records. */
export function peersDigest(
  records: Iterable<{ readonly node_id: string; readonly seq: number; readonly incarnation?: number | undefined }>,
): string {
  const lines = Array.from(records, ({ node_id, seq, incarnation }) => `${node_id} ${seq} ${incarnation ?? 0}\n`);
  return `sha256:${createHash("sha256").update(lines.toSorted().join(""), "utf8").digest("hex")}`;
}
