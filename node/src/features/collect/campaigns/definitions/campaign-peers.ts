/** What campaigns need to know of other archives. */

import type { PresentNodeId } from "../../../../contract/identity/present-id.ts";
import type { GroupMembers } from "../../../../contract/settings/campaign.ts";

export interface CampaignPeers extends GroupMembers {
  readonly nodeId: () => PresentNodeId;
  /** The present id of a node that may have moved to another identity. */
  readonly current: (nodeId: string) => string;
  readonly isTrusted: (nodeId: string) => boolean;
  /** After a start, also a peer that a CA vouches for and that has not shown its certificate again. */
  readonly mayBeTrusted: (nodeId: string) => boolean;
  readonly isPlain: (nodeId: string) => boolean;
  readonly isBlocked: (nodeId: string) => boolean;
  readonly addressesOf: (nodeId: string) => readonly string[];
  readonly nameOf: (nodeId: string) => string;
  /** See `OutgoingPeers`. */
  readonly latestTimeMs: (nodeIds: readonly string[]) => number | undefined;
  /** The trusted peers, except plain peers. */
  readonly possibleOwners: () => readonly string[];
}
