/** Signs the notices for holders that must close although the record of the collection would admit any archive. */
import { isRestricted } from "../../../contract/collections/collection-rules.ts";
import type { NoticeQuery } from "../../../protocol/collection-messages.ts";
import {
  type CollectionRecord,
  holderProof,
  recordRules,
  type SignedNotice,
  signClosure,
} from "../../../protocol/collection-record.ts";
import type { NodeKeys } from "../../identity/key-files.ts";
import type { HeldRecord } from "../records/record-edits.ts";
import type { RecordStore } from "../records/record-store.ts";
import type { OwnerPeers } from "./record-content.ts";

export interface ClosureParts {
  readonly store: Pick<RecordStore, "allOwn" | "get" | "feed">;
  readonly keys: () => Pick<NodeKeys, "nodeId" | "serviceKey" | "delegation">;
  readonly peers: Pick<OwnerPeers, "current" | "isTrusted" | "isBlocked">;
  /** Whether a peer can have a session, and so can ask for the record. */
  readonly hasAccess: (nodeId: string) => boolean;
  /** Whether a peer may be missing only because this archive has just started. */
  readonly mayReturn: (nodeId: string) => Promise<boolean>;
  /** Brings the record up to date. @returns `false` while nothing may be signed */
  readonly refresh: (collection: string) => Promise<boolean>;
}

export function closureFor(keys: ClosureParts["keys"], record: CollectionRecord, holder: string): SignedNotice {
  const { nodeId: owner, serviceKey, delegation } = keys();
  return signClosure({ ...record, owner, delegation }, [holder], serviceKey);
}

/** For a holder whose handshake this archive refuses. @returns `undefined` if it may go on showing its copy */
export async function noticeWithoutSession(
  { store, keys, peers, hasAccess, mayReturn, refresh }: ClosureParts,
  { holder, proof }: NoticeQuery,
  signal: AbortSignal,
): Promise<SignedNotice | undefined> {
  const nodeId = peers.current(holder);
  if (peers.isTrusted(nodeId) || hasAccess(nodeId)) return undefined;
  if (!peers.isBlocked(nodeId) && (await mayReturn(nodeId))) return undefined;
  const ref = store.allOwn().find(({ record }) => holderProof(record, holder) === proof)?.ref;
  const held = ref !== undefined && (await refresh(ref.collection)) ? store.get(ref) : undefined;
  if (held === undefined) return undefined;
  const mustClose =
    peers.isBlocked(nodeId) || limits(held, nodeId) || (await store.feed(held.ref, signal)).hasWithdrawals();
  return mustClose ? closureFor(keys, held.record, holder) : undefined;
}

function limits({ record }: HeldRecord, nodeId: string): boolean {
  const rules = recordRules(record);
  return rules === undefined || isRestricted(rules) || record.holders?.includes(nodeId) === false;
}
