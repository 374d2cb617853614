/** What the archive may do with a bucket or another location of files, besides reading. */
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";

export interface Access {
  readonly mayWrite: boolean;
  readonly mayDelete: boolean;
  /** Writes to a bucket wait while the primary is unconfirmed, and each deletion waits for a new confirmation. */
  readonly fence?: WriteFence;
}

/** For every bucket or backup folder that a running node changes. */
export const fencedAccess = (fence: WriteFence): Access => ({ ...FULL_ACCESS, fence });

/** Only for places that no successor can write to. */
export const FULL_ACCESS: Access = { mayWrite: true, mayDelete: true };
export const READ_ONLY: Access = { mayWrite: false, mayDelete: false };
