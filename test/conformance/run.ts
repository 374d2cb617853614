/** Checks a node against all rules in order, as an unknown external peer. */

import { type ScriptedPeer, scriptedPeer } from "../testkit/federation/scripted-peer.ts";
import { ATTESTATION_RULES } from "./attestation-rules.ts";
import { CALL_RULES } from "./call-rules.ts";
import { CAMPAIGN_RULES } from "./campaign-rules.ts";
import { COLLECTION_RULES } from "./collection-rules.ts";
import { COPY_LIST_RULES } from "./copy-list-rules.ts";
import { COVERAGE_RULES } from "./coverage-rules.ts";
import { FILE_INDEX_RULES } from "./file-index-rules.ts";
import { GROUP_RULES } from "./group-rules.ts";
import { HANDSHAKE_RULES } from "./handshake-rules.ts";
import { INVENTORY_RULES } from "./inventory-rules.ts";
import { INVITATION_RULES } from "./invitation-rules.ts";
import { MEMBERSHIP_RULES } from "./membership-rules.ts";
import { READ_RULES } from "./read-rules.ts";
import { RECORD_RULES } from "./record-rules.ts";
import { REVERSE_RULES } from "./reverse-rules.ts";
import { NotApplicable, type Rule, type Subject, Visit, type Wait } from "./rule.ts";
import { SEARCH_RULES } from "./search-rules.ts";
import { SELECTION_RULES } from "./selection-rules.ts";
import { SIGNATURE_RULES } from "./signature-rules.ts";
import { TUNNEL_RULES } from "./tunnel-rules.ts";

export const RULES: readonly Rule[] = [
  ...HANDSHAKE_RULES,
  ...RECORD_RULES,
  ...MEMBERSHIP_RULES,
  ...SELECTION_RULES,
  ...FILE_INDEX_RULES,
  ...SIGNATURE_RULES,
  ...TUNNEL_RULES,
  ...INVITATION_RULES,
  ...COPY_LIST_RULES,
  ...REVERSE_RULES,
  ...COLLECTION_RULES,
  ...CAMPAIGN_RULES,
  ...GROUP_RULES,
  ...READ_RULES,
  ...SEARCH_RULES,
  ...COVERAGE_RULES,
  ...ATTESTATION_RULES,
  ...INVENTORY_RULES,
  // The last rule checks what happened during the others.
  ...CALL_RULES,
];

export interface Finding {
  readonly id: string;
  readonly says: string;
  readonly result: "pass" | "fail" | "skip";
  /** The reason, if it did not pass. */
  readonly reason: string | undefined;
}

/**
 * @param visitor - a peer that the node knows is not rate limited; default: an unknown peer
 * @param wait - replaces waiting in real time
 */
export async function* findings(subject: Subject, visitor?: ScriptedPeer, wait?: Wait): AsyncGenerator<Finding> {
  await using unknownPeer = visitor === undefined ? await scriptedPeer() : undefined;
  const visit = new Visit(subject, visitor ?? (unknownPeer as ScriptedPeer), wait);
  for (const { id, says, check } of RULES) {
    const ended = await check(visit).then(
      () => ({ result: "pass" as const, reason: undefined }),
      (error: unknown) => ({
        result: error instanceof NotApplicable ? ("skip" as const) : ("fail" as const),
        reason: error instanceof Error ? error.message : String(error),
      }),
    );
    yield { id, says, ...ended };
  }
}
