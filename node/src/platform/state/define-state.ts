/**
 * Every kind of journal edit, every kind of secret and every path of the data folder declares how it survives.
 * Promotion, backups, restores and the reference page of the data folder derive from these declarations.
 */
import type { PresentId } from "../../contract/identity/present-id.ts";
import type { SettingKind } from "../../contract/settings/kinds.ts";

/** What applies when two histories of an archive meet: after a forced promotion, or in a restore. */
export interface Merge {
  /** For the reference page. */
  readonly description: string;
  /**
   * Adds the restrictions of the other value to the preferred one. Absent if values restrict nothing. A promotion
   * prefers the later value, and a restore that of the archive, or else of the selected backup.
   *
   * Values may be of any release. They are `null` if they were removed or never set.
   *
   * @param later - whichever of the two was set later
   * @param presentId - for comparing node ids, because the two may name a peer by different keys
   */
  readonly restrict?: (preferred: unknown, other: unknown, later: unknown, presentId: PresentId) => unknown;
  /** A former primary cannot remove a value. */
  readonly ignoresRemoval?: boolean;
  /** The time of an edit has a meaning, so the later of two equal values applies. */
  readonly isDated?: boolean;
}

/**
 * What a restore into a running archive takes from the backup. The feature must follow changes of the kind, as with
 * `edits.cached`, unless it is `skipped`.
 *
 * - `content`: restrictions, and values that the archive never had, from a backup of any archive
 * - `settings`: the same, from the archive's own backups
 * - `restrictions`: only restrictions, from the archive's own backups
 */
export type LiveRestore = "content" | "settings" | "restrictions" | "skipped";

interface Described {
  /** Markdown for the reference page. */
  readonly contents: string;
}

/** A kind of journal edit. Read replicas and backups have all of them. */
export interface EditState extends Described {
  readonly kind: string;
  readonly merge: Merge;
  readonly liveRestore: LiveRestore;
  /**
   * For a value that makes the archive erase: the form in which a restore takes it from another history.
   *
   * @param own - `undefined` if the archive has none
   */
  readonly fromOtherHistory?: (other: unknown, own: unknown) => unknown;
  /** If a backup has such a value, an archive that never had one for that key does not continue the backup. */
  readonly mustContinue?: (value: unknown) => boolean;
  /** Its restrictions are not sent to the bucket between backups, because they change often or need other state. */
  readonly waitsForBackup?: boolean;
  /** Members that change often and restrict nothing. A change of these alone is not sent to the bucket between backups. */
  readonly progress?: readonly string[];
  /** How long a removal waits before it is sent to the bucket between backups. */
  readonly removalDelayMs?: number;
}

/** A kind of secret. Read replicas and backups have all of them, encrypted. The later version of each applies. */
export interface SecretState extends Described {
  readonly secret: string;
  /** The entries that refer to these secrets by random ids. Absent if users name them. */
  readonly usedBy?: SettingKind;
  /** Where earlier releases kept them in the data folder. */
  readonly formerFile?: string;
}

/** The meanings of `keep`, as the reference page gives them. */
export const KEEPS = {
  replicated: "Read replicas and backups have these. Cache replicas keep only some of the files.",
  secret: "Read replicas and backups have these secrets in encrypted form. The key is in no backup.",
  identity: "No backup has these. Export the identity key separately.",
  volume: "Only this volume has these, unless the operator delivers them. Include them in a copy of the folder.",
  index:
    "When the journal is replaced, these come from an index snapshot, or are rebuilt from the journal and the files.",
  progress:
    "Read replicas copy these [for a promotion](replicas.md#what-the-new-primary-continues). No backup has them. Without them, the node repeats some work, and loses records such as the list of freed copies.",
  cache: "Without these, the node repeats some work, and loses records such as the details of crawl reports.",
  member: "These describe one volume or process, and are neither replicated nor backed up.",
} as const;
export type Keep = keyof typeof KEEPS;

/** An entry of the data folder. */
export interface FileState extends Described {
  /** The name of a folder ends with a slash. */
  readonly file: string;
  readonly keep: Keep;
  /** Progress that says which archive files need not be fetched again. A member that lacks any of them must not have it. */
  readonly impliesFiles?: boolean;
  /** Progress that vouches for the primary's volume, so that a copy is valid only after a lossless promotion. */
  readonly endsWithFailover?: boolean;
}

export function defineState<const S extends EditState | SecretState | FileState>(state: S): S {
  return state;
}
