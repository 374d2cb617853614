/** Limits of the protocol for handshakes and for every call between peers. Sizes are in bytes, times in milliseconds. */

import { ATTEST } from "./attestation.ts";
import { CERTIFICATE_PROFILE } from "./certificate-profile.ts";
import { COPY_LISTS } from "./copy-lists.ts";
import { COVERAGE } from "./coverage-messages.ts";
import { DOCUMENTS } from "./document-messages.ts";
import { FILE_INDEX } from "./file-index.ts";
import { INVITATION_PROTOCOL } from "./invitation-messages.ts";
import { READ } from "./read-messages.ts";
import { REVERSE } from "./reverse.ts";
import { TUNNEL } from "./tunnel.ts";
import { WORD_FORMS_FEATURE } from "./word-forms.ts";

export const ASFP_LIMITS = {
  /** Signed peer record in its canonical form. */
  recordBytes: 4 * 1024,
  /** A signed suspicion or revocation. Unknown fields are relayed too, up to this size. */
  statementBytes: 1024,
  recordLifetimeMs: 30 * 24 * 3_600_000,
  /** Tolerance for absolute times in records and delegations, so that a clock that is a day off locks no node out. */
  clockSlackMs: 2 * 24 * 3_600_000,
  handshakeBodyBytes: 8 * 1024,
  challengeChars: 512,
  challengeLifetimeMs: 60_000,
  sessionLifetimeMs: 600_000,
  /** First rounds per minute from untrusted peers of one address group. */
  handshakesPerGroup: 10,
  /** Verified handshakes per minute of one untrusted peer. */
  handshakesPerNode: 3,
  /** Handshakes per second, counted separately for callers that claim a trusted id and for all others. */
  handshakesPerSecond: 50,
  headerBytes: 16 * 1024,
  urlChars: 2048,
  /** Text of a peer in logs, reports and errors. */
  peerTextChars: 256,
} as const;

/** The protocol version that this node implements. */
export const ASFP_VERSION = "1.0";
export const ASFP_VERSIONS: readonly string[] = [ASFP_VERSION];
/** The routes of `collection-messages.ts`. */
export const MIRRORS_FEATURE = "mirrors";
/** Holders enforce the rules of restricted collections, confirm them, and fetch notices without a session. */
export const MIRROR_RULES_FEATURE = "mirror-rules";
/** The routes of `campaign-messages.ts`, and those for the progress of campaigns. */
export const CAMPAIGNS_FEATURE = "campaigns";
/** The routes of `group-messages.ts`, and `placement` in records. */
export const GROUPS_FEATURE = "groups";
/** `condition` in search requests. */
export const CONDITIONS_FEATURE = "conditions";
/** `host:` and `site:` in queries may have a path. */
export const SITE_PATHS_FEATURE = "site-paths";
/** It hides the records that belong to a hidden page but have another address. */
export const ATTACHMENTS_FEATURE = "attached-records";
export const ASFP_FEATURES: readonly string[] = [
  "token",
  "feed",
  "gossip-push",
  "probe",
  "sig",
  "batch",
  CERTIFICATE_PROFILE.feature,
  TUNNEL.feature,
  INVITATION_PROTOCOL.feature,
  REVERSE.feature,
  COPY_LISTS.feature,
  READ.feature,
  COVERAGE.feature,
  MIRRORS_FEATURE,
  CAMPAIGNS_FEATURE,
  FILE_INDEX.feature,
  FILE_INDEX.version2Feature,
  MIRROR_RULES_FEATURE,
  DOCUMENTS.feature,
  GROUPS_FEATURE,
  CONDITIONS_FEATURE,
  WORD_FORMS_FEATURE,
  ATTEST.feature,
  ATTACHMENTS_FEATURE,
  SITE_PATHS_FEATURE,
];

/** Whether a peer supports this node's major version. */
export function supportsOurMajorVersion(versions: readonly string[]): boolean {
  return versions.some((version) => version.split(".")[0] === "1");
}
