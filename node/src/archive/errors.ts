/** Errors of access checks, edits and settings. Codes appear in responses and logs: add new ones, never rename. */

import { errorKind } from "../contract/coded-error.ts";
import { noCollection } from "../contract/message-phrases.ts";
import type { SettingKind, SettingOwner } from "../contract/settings/kinds.ts";
import type { Role } from "./caller.ts";

const TOKEN_FIELD = "send the node's access token as Authorization: Bearer";

export const AccessError = errorKind("AccessError", {
  /** The collection needs the node's access token, or the caller must be a trusted peer. */
  AUTH_REQUIRED: () => TOKEN_FIELD,
  /**
   * The caller is authenticated but lacks the role. Without a collection, the role is required in the whole archive.
   */
  ROLE_TOO_LOW: ({ required, collection }: { required: Role; collection?: string | undefined }) =>
    "this requires the role " +
    `"${required}"${collection === undefined ? "" : ` in the collection "${collection}"`}: ask an administrator ` +
    "of the archive",
  /** Whole files of this collection require the token, because they may contain hidden captures. */
  CONTENT_RESTRICTED: (_details: { collection: string }) =>
    `the collection hides captures, which its files may hold: ${TOKEN_FIELD}`,
  COLLECTION_UNKNOWN: ({ collection }: { collection: string }) => `${noCollection(collection)} here`,
  /** The caller may read a collection once the short wait for its holders has ended. */
  COLLECTION_OPENING: () => "a collection is unavailable for a few seconds after a failover: try again soon",
  /** The collection is a mirror. */
  COLLECTION_READ_ONLY: ({ collection }: { collection: string }) =>
    `"${collection}" is a mirror, which only its owner changes: to hide something here, add a rule to the mirror`,
});
export type AccessError = typeof AccessError.prototype;

export const EditError = errorKind("EditError", {
  TOO_LARGE: ({ kind, what, most }: { kind: string; what: "key" | "value"; most: number }) =>
    `the ${what} of this ${kind} is larger than ${most}: make it shorter`,
});
export type EditError = typeof EditError.prototype;

const PLACES: Readonly<Record<SettingOwner, string>> = {
  file: "in the configuration file",
  operator: "in Kubernetes",
  peer: "at the archive that owns it",
  user: "in the browser",
  group: "in the settings of its group",
};

export const SettingsError = errorKind("SettingsError", {
  INVALID: ({ kind, path, problem }: { kind: SettingKind; path: string; problem: string }) =>
    `${path.slice(1) || `entry of ${kind}`}: ${problem}`,
  /** Only the owner of an entry can change it. */
  OTHER_OWNER: ({ kind, key, owner }: { kind: SettingKind; key: string; owner: SettingOwner }) =>
    kind === "mirrors" && owner === "peer"
      ? `the mirror "${key}" belongs to a campaign: change the participation, or leave the campaign first`
      : `"${key}" of ${kind} can be changed only ${PLACES[owner]}`,
});
export type SettingsError = typeof SettingsError.prototype;
