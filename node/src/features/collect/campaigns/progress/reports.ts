/** The verified reports of all members of the campaigns that are held here. Names of campaigns are the local ones. */
import type { MemberStatus } from "../../../../protocol/campaign-reports.ts";

export interface HeardStatus {
  /** It is never seen before the entries that its member had appended when it published it. */
  readonly status: MemberStatus;
  /** When the member was last known to be running, by this archive's clock. Absent: not since this archive started. */
  readonly heardMs?: number;
  /** Its lease has not expired. After a start every lease runs anew. Always true for this archive. */
  readonly isLive: boolean;
  /** It seems to have stopped, although its lease may still run. This is shown, and decides nothing. */
  readonly isSilent?: boolean;
}
