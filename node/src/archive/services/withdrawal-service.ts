/** The interfaces for withdrawing stored files and pages. They are a part of `archive.ts`. */

import type { CollectionRules } from "../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { HiddenPreview, RelatedAddresses, RelatedSearch } from "../../model/takedowns/page-withdrawal.ts";
import type { AttachedInput } from "../catalog/attachments.ts";
import type { WithdrawnFile } from "../catalog/calls.ts";
import type { Decision } from "../history/file-history.ts";
import type { FileCopy } from "../ingest/new-file.ts";
import type { FileReasons } from "../withdrawals/file-reasons.ts";
import type { HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import type { HiddenConversions } from "../withdrawals/hidden-conversions.ts";
import type { Gain, Loss } from "../withdrawals/hidden-preview.ts";
import type { FileName } from "../withdrawals/known-versions.ts";
import type { Candidate, OtherCollections } from "../withdrawals/other-collections.ts";
import type { OtherFiles } from "../withdrawals/other-files.ts";
import type { Replacements } from "../withdrawals/replacements.ts";
import type { WithdrawalCounts } from "../withdrawals/withdrawal-counts.ts";
import type { WithdrawnPage, WithdrawnPages } from "../withdrawals/withdrawn-pages.ts";

export type { AddressInTime, WithdrawnPage };

/**
 * A page to withdraw, the hash of a file to withdraw, or the rules that would replace those of the collection.
 * `storedAs`: the id of the page's withdrawal, if that is already made. `limitMs`: replaces the time limit of the counts.
 */
type Takeaway =
  | { readonly page: AddressInTime; readonly storedAs?: string; readonly limitMs?: number }
  | { readonly file: string }
  | { readonly rules: CollectionRules };

/** A collection with the rules in force before and after a change. */
export interface Opening {
  /** `undefined` if nothing of it is shown now. */
  readonly before: CollectionConfig | undefined;
  readonly after: CollectionConfig;
  /** The id of a page's withdrawal that ends. */
  readonly restored?: string;
}

export interface PageWithdrawalService
  extends Pick<
    WithdrawnPages,
    "of" | "hiddenIn" | "withdraw" | "carry" | "restore" | "hidden" | "digest" | "noticeFor"
  > {
  /** `hiddenIn` for those who know only the key and time of a capture. */
  hiddenWithConversions: HiddenConversions["hiddenIn"];
  /** The currently visible captures that a withdrawal would hide. */
  preview(collection: string, withdrawn: AddressInTime, signal: AbortSignal): Promise<HiddenPreview>;
  /** The captures of this archive that a withdrawal covers, even if other withdrawals hide them too. */
  covered(collection: string, withdrawn: AddressInTime, signal: AbortSignal): Promise<HiddenPreview>;
  /** The further addresses that the withdrawal of a site with a query needs. */
  variantsOf(collection: string, withdrawn: AddressInTime, signal: AbortSignal): Promise<readonly string[]>;
  /** The attached records that are hidden with some ranges, for holders that can only hide addresses. */
  attachedRanges(input: AttachedInput, signal: AbortSignal): Promise<readonly HiddenCaptures[]>;
  /** Those of the files that have attached records of hidden captures. */
  withHiddenAttachments(
    collection: string,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<ReadonlySet<string>>;
  /** Other addresses that may belong to the page. It takes about half a minute at most, except with `after`. */
  relatedTo(
    collection: string,
    page: AddressInTime,
    search: RelatedSearch,
    signal: AbortSignal,
  ): Promise<RelatedAddresses>;
  /** The hashes of the present and former files that are known to have captures of the page. */
  filesEverWith(collection: string, page: AddressInTime, signal: AbortSignal): Promise<readonly string[]>;
  /** The same for all captures that its rules and withdrawals hide, apart from its embargo. */
  filesWithHidden(collection: CollectionConfig, signal: AbortSignal): Promise<readonly string[]>;
  readonly stillShownIn: OtherCollections["showing"];
  /** It takes a few seconds at most. For a withdrawal, captures under an embargo count, because they are shown later. */
  previewLoss(collection: string, change: Takeaway, signal: AbortSignal): Promise<Loss>;
  /** The captures that the change would show. */
  previewGain(change: Opening, signal: AbortSignal): Promise<Gain>;
  /**
   * Returns those of the files that contain withdrawn captures. Only administrators and custodians get them, because the
   * captures are still in them.
   */
  restrictedOf(collection: string, hashes: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>>;
  /** The same for all hidden captures: also those that the collection's rules exclude, or that are under embargo. */
  withHiddenCaptures(
    collection: string,
    hashes: readonly string[],
    signal: AbortSignal,
    previewed?: CollectionRules,
  ): Promise<ReadonlySet<string>>;
  /** Those of the present or former files of the collection that have one of the pages, or whose captures are not known. */
  mayHavePages(
    collection: string,
    hashes: readonly string[],
    pages: readonly AddressInTime[],
    signal: AbortSignal,
  ): Promise<readonly string[]>;
  /** The same for ranges of captures. */
  mayHaveCaptures(
    collection: string,
    hashes: readonly string[],
    captures: readonly HiddenCaptures[],
    signal: AbortSignal,
  ): Promise<readonly string[]>;
}

export interface WithdrawOptions extends Decision {
  /**
   * Who has decided on the takedown: a user, or another history of this archive, such as a former primary. See
   * `file-versions.ts`. The call can then throw the `IngestError` `REPLACED`.
   */
  readonly withVersions?: "requested" | "returned" | undefined;
}

export interface Version {
  readonly hash: string;
  /** False if the bytes could not be compared. */
  readonly isProven: boolean;
}

export interface WithdrawalService {
  /** RFC 3339; `undefined` when it was not withdrawn, or is held again. */
  withdrawnAt(collection: string, hash: string, signal: AbortSignal): Promise<string | undefined>;
  /** The last withdrawn file of these collections that had a capture of the URL, which its collection now lacks. */
  ofUrl(collections: readonly string[], url: string, signal: AbortSignal): Promise<WithdrawnFile | undefined>;
  /** Whether a file that was withdrawn from the collection had a capture of the page, or has unknown captures. */
  hadPage(collection: string, page: AddressInTime, signal: AbortSignal): Promise<boolean>;
  /** Identifies the last withdrawal of a file from the collection, also after a restart; `undefined` if there was none. */
  lastIn(collection: string, signal: AbortSignal): Promise<string | undefined>;
  /**
   * Removes a file from a collection: its captures, its text, and its bytes if no other collection holds them. The
   * withdrawal is recorded, so that sync from peers does not restore the file. Idempotent. Throws `StorageError`, in
   * which case the file may be gone.
   *
   * @param signal - aborts only the wait for the text to be removed, not the withdrawal
   * @returns `undefined` if the collection never held the file, unless `evenIfUnknown` is set
   */
  withdraw(
    collection: string,
    hash: string,
    signal: AbortSignal,
    options: WithdrawOptions,
  ): Promise<WithdrawnBlob | undefined>;
  /** @throws {IngestError} `REPLACED`, as a `requested` withdrawal would */
  readonly checkLongest: (collection: string, hash: string, isForGood: boolean) => Promise<void>;
  /** The files of the collection, also in its trash, that are said to be longer or shorter versions of these. */
  readonly heldVersions: (collection: string, hashes: readonly string[]) => Promise<readonly string[]>;
  /** The same for one file, without those whose bytes disprove it. */
  readonly versionsOf: (collection: string, hash: string) => Promise<readonly Version[]>;
  /**
   * Takes in a file of another history that has grown from one which was taken down here. Does nothing in a mirror, or if the
   * collection has the file or has withdrawn it.
   *
   * @param store - uploads the file under this name
   */
  readonly keepInTrash: (file: FileName, store: (collection: string) => Promise<unknown>) => Promise<void>;
  /**
   * The files that will still show captures of this one, also after an embargo, once it is withdrawn with its versions.
   * Those of mirrors are left to their owners.
   *
   * @param file - without a collection, it is withdrawn from all
   */
  readonly otherFiles: (
    file: { readonly hash: string; readonly collection?: string },
    among: readonly Candidate[],
    signal: AbortSignal,
    limitMs?: number,
  ) => Promise<OtherFiles>;
  /** Names those that a takedown has left in the log and the audit log. */
  readonly reportOtherFiles: (hash: string, others: OtherFiles) => Promise<void>;
  /** Finds and names them for a file that a restore has left out. @param open - is called if the catalog lacks its captures */
  readonly reportRestored: (
    hash: string,
    open: (signal: AbortSignal) => Promise<FileCopy>,
    signal: AbortSignal,
  ) => Promise<void>;
  /** Whether the file, or the longer one that has replaced it, is withdrawn and was not only freed. */
  readonly isTakenDown: (file: { readonly collection: string; readonly hash: string }) => Promise<boolean>;
  /** The names that the withdrawn files of a collection had, by hash. */
  namesIn(collection: string): Promise<ReadonlyMap<string, string>>;
  /** The files that were last withdrawn because a longer one replaced them. The collection may have some again. */
  replacementsIn(collection: string): Promise<Replacements>;
  /** The file, its stored versions, and the shorter ones that it has replaced. */
  withVersions(collection: string, hash: string): Promise<readonly string[]>;
  /** Whether any collection, trash or quarantine has one of the files. */
  isAnyStored(hashes: readonly string[], signal: AbortSignal): Promise<boolean>;
  /** The latest files that were taken down, newest first. */
  takenDownIn(
    collection: string,
    limit: number,
  ): Promise<readonly { readonly hash: string; readonly filename?: string | undefined }[]>;
  readonly reasons: Pick<FileReasons, "of" | "note">;
  readonly countsIn: WithdrawalCounts["of"];
  readonly stillHeldIn: OtherCollections["holding"];
  /** Position in the commit order up to which the text of withdrawn files is removed from the search index. */
  textRemovedUpTo(): number;
  /** The same for its bytes in the files of the search index and of the list of sites. */
  textScrubbedUpTo(): number;
  /** Removes the last fragments of that text from the search index. */
  readonly textIndex: { readonly rewrittenUpTo: () => number; readonly rewrite: (withdrawal: number) => void };
  /** While a new index is filled in OpenSearch, the one that it replaces keeps withdrawn text. Searches hide that text. */
  mayKeepOldIndex(): boolean;
}

export interface WithdrawnBlob extends Pick<WithdrawnFile, "withdrawnAt" | "isDateUnknown"> {
  /** False if the wait for the indexer ended early. Searches find the text until the indexer removes it. */
  readonly isTextOut: boolean;
  /** The source that still has the bytes of a file that stayed in place. Absent when the withdrawal is repeated. */
  readonly remainsAt?: string;
}
