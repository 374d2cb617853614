/** What the pages need of the component that sends notifications. It never returns a secret. */

import Type from "typebox";
import type { ValueOf } from "../../../contract/schemas/schema-fields.ts";
import type { NotificationEntry } from "../../../contract/settings/notifications.ts";

export const DestinationStatusSchema = Type.Object({
  isSecretMissing: Type.Boolean({ description: "The webhook URL or the password must be entered again" }),
  failures: Type.Array(Type.String(), { description: "Why the last attempts failed, one for each channel" }),
  sentMs: Type.Optional(Type.Number({ description: "Time of the last notification, epoch milliseconds" })),
});
export type DestinationStatus = ValueOf<typeof DestinationStatusSchema>;

export interface NotificationService {
  readonly statusOf: (name: string) => DestinationStatus;
  /** Sends a test message. @returns whether it was accepted; the status has the reason if not */
  readonly test: (name: string) => Promise<boolean>;
  /**
   * @param secret - a new webhook URL, or the password of an entry with `email`
   * @throws {SettingsError} also if the entry refers to a secret that is missing or belongs to another server
   */
  readonly save: (entry: NotificationEntry, secret: string | undefined, author: string) => Promise<void>;
  /** Also deletes its secret. @throws {SettingsError} */
  readonly remove: (name: string, author: string) => Promise<void>;
}
