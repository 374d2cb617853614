/** What pages and commands need of the component that checks watches. */
import type { WatchEntry } from "../../contract/settings/watches.ts";

export interface WatchStatus {
  /** End of the last successful check in this process, epoch milliseconds. */
  readonly checkedMs?: number | undefined;
  /** Of the last notification. */
  readonly sentMs?: number | undefined;
  /** Something was found that a destination has not heard of yet. */
  readonly isWaiting: boolean;
  /** Why the last check failed, or why nobody is notified. */
  readonly problems: readonly string[];
}

export interface Watches {
  readonly statusOf: (watch: WatchEntry) => WatchStatus;
  /** Checks a watch now, and sends what its pause allows. A failure is in its status. */
  readonly check: (name: string, signal: AbortSignal) => Promise<void>;
  /** @throws {SettingsError} also for a query that cannot be parsed, and for an unknown collection or destination */
  readonly save: (watch: WatchEntry, author: string) => Promise<void>;
}
