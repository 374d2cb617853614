/** What the pages need of the component that sends notifications. It never returns a secret. */
import type { NotificationEntry } from "../../contract/settings/notifications.ts";

export interface DestinationStatus {
  /** The entry refers to a webhook URL or password that this process does not have. */
  readonly isSecretMissing: boolean;
  /** Why the last attempts failed, one for each channel. */
  readonly failures: readonly string[];
  /** When this process last sent something there, epoch milliseconds. */
  readonly sentMs: number | undefined;
}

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
