/** What pages and commands need of the component that checks watches. */

import Type from "typebox";
import type { ValueOf } from "../../../contract/schemas/schema-fields.ts";
import type { WatchEntry } from "../../../contract/settings/watches.ts";

export const WatchStatusSchema = Type.Object({
  checkedMs: Type.Optional(Type.Number({ description: "End of the last successful check, epoch milliseconds" })),
  sentMs: Type.Optional(Type.Number({ description: "Time of the last notification, epoch milliseconds" })),
  isWaiting: Type.Boolean({ description: "Something was found that a destination has not heard of yet" }),
  problems: Type.Array(Type.String(), { description: "Why the last check failed, or why nobody is notified" }),
});
export type WatchStatus = ValueOf<typeof WatchStatusSchema>;

export interface Watches {
  readonly statusOf: (watch: WatchEntry) => WatchStatus;
  /** Checks a watch now, and sends what its pause allows. A failure is in its status. */
  readonly check: (name: string, signal: AbortSignal) => Promise<void>;
  /** @throws {SettingsError} also for a query that cannot be parsed, and for an unknown collection or destination */
  readonly save: (watch: WatchEntry, author: string) => Promise<void>;
}
