/** For parts of a node that are tested without its copy map. */
import type { CopyEvidence } from "../../../node/src/federation/sync/replication/copy-evidence.ts";

export function noEvidence(): CopyEvidence {
  return { of: async () => new Map(), record: async () => {}, revision: () => 0 };
}
