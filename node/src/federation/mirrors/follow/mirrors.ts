/** The mirrors of this archive, as pages, commands, the admin API and other parts of the node use them. */

import type { NewEdit } from "../../../archive/edits/edits.ts";
import type { Custody } from "../../../contract/collections/custody.ts";
import type { IndexProgress } from "../../../contract/reports/copy-map.ts";
import type { Shortage } from "../../../contract/reports/federation-reports.ts";
import type {
  MirrorHolder,
  MirrorOffer,
  MirrorStatus,
  PendingConsent,
} from "../../../contract/reports/mirror-status.ts";
import type { SettingOwner } from "../../../contract/settings/kinds.ts";
import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import type { OwnerContact } from "./adoption.ts";

/** A mirror whose entry is in effect. It is the same object until something in it changes. */
export interface FollowedMirror {
  readonly setting: MirrorSetting;
  /** The owner's present node id. It differs from `setting.peer` after the owner has changed its identity. */
  readonly owner: string;
  /** Of the record in force; `undefined` before the first one. */
  readonly version: number | undefined;
  /** The numbers in force: lower ones of the owner count only after consent. `undefined`: the owner names none. */
  readonly copies: MirrorStatus["copies"];
  /** The other archives that are known to hold it, the owner first. They may be unreachable or no longer trusted. */
  readonly holders: readonly MirrorHolder[];
  /** Whether the owner or, while it is unreachable, a holder has confirmed the record, and all its rules are known. */
  readonly isCurrent: boolean;
  /** False if it only knows the rules: it is a contributor, or no custodian of a private collection. */
  readonly getsFiles: boolean;
  /** It keeps index files instead of the owner's files. Unlike `setting.indexOnly`, this never changes. */
  readonly isIndexOnly: boolean;
  /** How many notes on sites the owner has left out of its record. */
  readonly omittedSites?: number | undefined;
  /** Of a collection in a group: the owner, the holders and the substitutes. */
  readonly placedAt?: readonly string[];
  /** The holders of a divided collection in a group that have no room for their part. */
  readonly full?: readonly string[];
  /** Present while files find no room. `sinceMs`: epoch milliseconds. */
  readonly shortage?: { readonly reason: Shortage; readonly sinceMs: number };
}

/** The rules in force are in the entry of the local collection: `settings.get("collections", name)`. */
export interface FollowedMirrors {
  readonly all: () => readonly FollowedMirror[];
  readonly get: (name: string) => FollowedMirror | undefined;
  /** @returns a function that ends the subscription */
  readonly onChange: (listener: (names: readonly string[]) => void) => () => void;
  /** Call it when files find no room, and with `undefined` when that ends. The owner is told. */
  readonly noteShortage: (name: string, reason: Shortage | undefined) => void;
  /** Resolves when the stored record is applied. @throws {StorageError} */
  readonly applied: (name: string, signal: AbortSignal) => Promise<void>;
  /** Those of the files that the owner lists, and has not withdrawn. It also works for a removed mirror. */
  readonly signedOf: (name: string, hashes: readonly string[], signal: AbortSignal) => Promise<ReadonlySet<string>>;
  /** Those of the files that the owner has withdrawn. They must be neither copied nor shown from other holders. */
  readonly withdrawnOf: (name: string, hashes: readonly string[], signal: AbortSignal) => Promise<ReadonlySet<string>>;
}

export interface ListedMirror {
  readonly status: MirrorStatus;
  /** `undefined` in the state `Removed`. */
  readonly entry: { readonly value: MirrorSetting; readonly owner: SettingOwner } | undefined;
}

export interface Inheritance {
  /** The name of the collection: that of the mirror, or of a private collection that was created for it. */
  readonly as: string;
  /** Of the record whose files the mirror has. */
  readonly version: number;
  readonly custody: Custody;
  /** For an adoption: the result of `checkAdoption`. */
  readonly contact?: OwnerContact;
  /** Are stored together with the collection's rules. */
  readonly edits: readonly NewEdit[];
}

/**
 * Only on the primary. Changes are written to the audit log here. They throw `MirrorError`, `SettingsError` (`INVALID`,
 * `OTHER_OWNER`), `PeerSettingsError` (`DOCUMENTS_MANAGED`, `OWN_NODE_ID`) and `StorageError`.
 */
export interface Mirrors {
  readonly followed: FollowedMirrors;
  /** Of an index-only mirror whose record is current. */
  readonly indexOf: (name: string) => IndexProgress | undefined;
  /** @param isCounted - `false`: files and bytes are 0. Counting them takes seconds in a large archive */
  readonly list: (signal: AbortSignal, isCounted?: boolean) => Promise<readonly ListedMirror[]>;
  /** @throws {MirrorError} `MIRROR_UNKNOWN` */
  readonly get: (name: string, signal: AbortSignal) => Promise<ListedMirror>;
  /** @throws {MirrorError} `MIRRORS_UNSUPPORTED`, `MIRROR_PEER_UNREACHABLE` */
  readonly offers: (peer: string, signal: AbortSignal) => Promise<readonly MirrorOffer[]>;
  /**
   * Asks the owner first, and refuses what it does not offer. If it is unreachable, the mirror waits for it or for
   * another holder. Adding the same mirror again changes nothing.
   */
  readonly add: (setting: MirrorSetting, author: string, signal: AbortSignal) => Promise<void>;
  /** Replaces the entry. Its `peer` and `collection` cannot change. */
  readonly change: (setting: MirrorSetting, author: string) => Promise<void>;
  /**
   * `keep`: the collection stays, read-only and under the owner's restrictions, until it is mirrored again, adopted or deleted.
   * `delete`: its files are deleted, and its name stays reserved. Also for a mirror in the state `Removed`.
   */
  readonly remove: (name: string, files: "keep" | "delete", author: string) => Promise<void>;
  /** Deletes a mirror that has neither an entry nor files. Any other stays. */
  readonly discard: (name: string, author: string) => Promise<void>;
  /** The changes that wait for consent; `undefined` until the record has been applied. */
  readonly pendingOf: (name: string) => readonly PendingConsent[] | undefined;
  readonly declinedOf: (name: string) => readonly PendingConsent[];
  /** Whether the owner may have withdrawn a file or the collection only because it has lost its recovery. A person must decide. */
  readonly hasDoubtfulWithdrawals: (name: string) => Promise<boolean>;
  /** Throws what `change` would throw. @returns the present entry */
  readonly checkChange: (setting: MirrorSetting) => NonNullable<ListedMirror["entry"]>;
  /** Throws what `remove` would throw. @returns whether the mirror has a collection, whose files it could delete */
  readonly checkRemoval: (name: string) => boolean;
  /** Works whoever owns the entry. @param id - of a pending consent @throws {MirrorError} `CONSENT_OUTDATED` */
  readonly consent: (name: string, id: string, author: string) => Promise<void>;
  /** The owner is told. Consent remains possible. @throws {MirrorError} `CONSENT_OUTDATED` */
  readonly decline: (name: string, id: string, author: string) => Promise<void>;
  /**
   * Makes it a collection of this archive, with its rules, description and tags.
   *
   * @throws {MirrorError} `OWNER_REACHABLE`, `NOT_ADOPTABLE`
   */
  readonly adopt: (name: string, author: string, signal: AbortSignal) => Promise<void>;
  /** Asks the owner, and throws what `adopt` would throw. @param name - a mirror, or a collection from its backup */
  readonly checkAdoption: (name: string, ref: CollectionRef, signal: AbortSignal) => Promise<OwnerContact>;
  /** Like `adopt`, for a collection that stays in its group. @returns `false` if another record applies by now */
  readonly inherit: (name: string, how: Inheritance, author: string, signal: AbortSignal) => Promise<boolean>;
  /** @throws {MirrorError} `NOT_ADOPTABLE` if the collection would show more under its own name */
  readonly checkInheritance: (name: string) => void;
}
