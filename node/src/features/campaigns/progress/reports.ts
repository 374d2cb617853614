/** The verified reports of all members of the campaigns that are held here. Names of campaigns are the local ones. */
import type { LogEntry, MemberStatus } from "../../../protocol/campaign-reports.ts";

export interface HeardStatus {
  /** It is never seen before the entries that its member had appended when it published it. */
  readonly status: MemberStatus;
  /** When the member was last known to be running, by this archive's clock. Absent: not since this archive started. */
  readonly heardMs?: number;
  /** Its lease has not expired. After a start every lease runs anew. Always true for this archive. */
  readonly isLive: boolean;
}

/** Only on the primary. Reading is cheap: everything is in memory. Members are named by their present node ids. */
export interface CampaignReports {
  /** Of the present members that have published one, including this archive. */
  readonly statuses: (name: string) => ReadonlyMap<string, HeardStatus>;
  /** The runs that have entries, the oldest first. A member chooses its runs freely, so check them. */
  readonly runs: (name: string) => readonly number[];
  /** By member, also of former members. Each array only grows. When a log is replaced, it is another array. */
  readonly logs: (name: string, run: number) => ReadonlyMap<string, readonly LogEntry[]>;
  /** Every member has been asked for its reports since the start or since joining, and has responded or failed to. */
  readonly isCaughtUp: (name: string) => boolean;
  /**
   * Whether every live member that can be reached has the claims that this archive has published, and this archive has
   * the claims that they had then. Of two members that claim a site at once, at least one thus knows of the other.
   */
  readonly isAcknowledged: (name: string) => boolean;
  /** Called after any of the above has changed, also when a lease expires. @returns unsubscribes */
  readonly onChange: (listener: (name: string) => void) => () => void;

  /**
   * Sets this archive's status, which `statuses` shows at once. Call it as often as you like: an equal status is ignored,
   * and one that differs only in the numbers of its claims is sent later. Leases are renewed without it. When the
   * campaign is no longer held, the state `left` is published.
   */
  readonly publish: (name: string, status: MemberStatus) => void;
  /**
   * Resolves when the entries are durable and in `logs`. A `detail` is shortened, and a long list of hashes is divided.
   * A restored archive gets its lost entries back from the others, also those of files that it no longer has.
   *
   * @throws {CampaignError} `CAMPAIGN_INVALID` if an entry or the log exceeds `REPORT_LIMITS`
   */
  readonly append: (name: string, run: number, entries: readonly LogEntry[]) => Promise<void>;
  /** Deletes the logs of the runs before this one, and does not fetch them again. */
  readonly keepFrom: (name: string, run: number) => void;
}
