/**
 * The floor for the roles in which a peer must apply another archive's rules: holder, custodian, member of a group and
 * participant of a campaign. A peer below it is a plain peer, which only searches, and copies by policy. Pure.
 */
import { ATTACHMENTS_FEATURE } from "./limits.ts";
import type { PeerRecord } from "./peer-record.ts";

/** All releases speak version 1.0, so the floor is a feature. */
export const meetsFloor = ({ features }: Pick<PeerRecord, "features">): boolean =>
  features.includes(ATTACHMENTS_FEATURE);

/** For the plain peer itself. */
export const PLAIN_PEER_REFUSAL = `your archive lacks the feature ${ATTACHMENTS_FEATURE}, so it can only search, and copy by policy; upgrade it`;
