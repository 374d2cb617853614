/** The only definition of the data folder's layout: every file and folder, what it holds, and how it survives. */
import { join } from "node:path";
import { SEED_LISTS_FOLDER, SETTINGS_FILE } from "../../contract/documents/settings-files.ts";
import { defineState, type Keep } from "../state/define-state.ts";

export const FILE_STATES = {
  blobs: defineState({ file: "blobs/", keep: "replicated", contents: "the archive files, named by their SHA-256" }),
  journal: defineState({
    file: "journal.ndjson",
    keep: "replicated",
    contents: "the files of each collection, withdrawals, and [all values](#values-in-the-journal)",
  }),

  secrets: defineState({
    file: "secrets.json",
    keep: "secret",
    contents: "[the secrets that users entered](#kinds-of-secrets)",
  }),

  keys: defineState({ file: "keys/", keep: "identity", contents: "keys and certificate, if the node makes its own" }),
  accessToken: defineState({
    file: "access-token",
    keep: "identity",
    contents: "the access token, if the node makes its own",
  }),

  changes: defineState({
    file: "changes.ndjson",
    keep: "volume",
    contents: "what commands changed while no node ran, until the next start",
  }),
  trust: defineState({
    file: "trust.json",
    keep: "volume",
    contents: "the trust mode and trusted CAs; under the operator, also its peers",
  }),
  federation: defineState({
    file: "federation.json",
    keep: "volume",
    contents: "settings for discovery and search; under the operator, also its peers and policies",
  }),
  settings: defineState({
    file: SETTINGS_FILE,
    keep: "volume",
    contents: "the entries from the operator, without credentials",
  }),
  seedLists: defineState({
    file: `${SEED_LISTS_FOLDER}/`,
    keep: "volume",
    contents: "the seed lists of these entries",
  }),
  inPlace: defineState({
    file: "in-place.db",
    keep: "volume",
    contents:
      "where the [files in place](../curate/import.md#serve-files-from-where-they-are) are; without it, they are missing until they are read again",
  }),
  moves: defineState({
    file: "moves.json",
    keep: "volume",
    contents: "former identities of peers; never written, but copied into the journal at the start if it exists",
  }),
  revocations: defineState({
    file: "revocations.json",
    keep: "volume",
    contents: "revocations of identities, such as that of `identity revoke`; copied into the journal at the start",
  }),

  catalog: defineState({ file: "catalog.db", keep: "index", contents: "files, captures and current values" }),
  fullText: defineState({ file: "fulltext.db", keep: "index", contents: "the full-text index" }),

  // Replicas copy these in this order, so the large ones come last.
  sources: defineState({
    file: "sources/",
    keep: "progress",
    impliesFiles: true,
    contents: "which files of each source were imported",
  }),
  wanted: defineState({
    file: "sync.db",
    keep: "progress",
    impliesFiles: true,
    contents: "files still to be copied, and copies that were made or freed",
  }),
  invitationEpoch: defineState({
    file: "invitation-epoch",
    keep: "progress",
    endsWithFailover: true,
    contents: "a random value; without it, open [invitations](../federate/one-partner.md) are cancelled",
  }),
  bucketFolder: defineState({
    file: "bucket-folder.txt",
    keep: "progress",
    contents: "the archive's folder in the bucket, for a promoted replica and after a key change",
  }),
  bucketFixity: defineState({
    file: "bucket-fixity.json",
    keep: "progress",
    contents: "like `fixity.json`, for an archive with its files in a bucket",
  }),
  unknownFiles: defineState({
    file: "unknown-files.json",
    keep: "progress",
    contents: "files in the bucket that the archive does not know after a restore or a failover",
  }),
  backup: defineState({ file: "backup.json", keep: "progress", contents: "the time and result of the last backup" }),
  drill: defineState({ file: "drill.json", keep: "progress", contents: "the result of the last restore drill" }),
  restore: defineState({
    file: "restore.json",
    keep: "progress",
    impliesFiles: true,
    contents: "the result of the last requested restore",
  }),
  restoredBackup: defineState({
    file: "restored-backup.json",
    keep: "progress",
    contents: "the backup from which the volume was filled",
  }),
  restoreInDoubt: defineState({
    file: "restore-in-doubt.txt",
    keep: "progress",
    contents: "the warning `restore-in-doubt`, until it is dismissed",
  }),
  volumeLost: defineState({
    file: "volume-lost.txt",
    keep: "progress",
    contents: "the problem `volume-lost`, until a restore or a dismissal ends it",
  }),
  foundEmpty: defineState({
    file: "found-empty.txt",
    keep: "progress",
    contents: "when an archive that had files started without any",
  }),
  lacking: defineState({
    file: "lacking-files.txt",
    keep: "progress",
    contents: "files that a restored backup lists but does not contain",
  }),
  watches: defineState({ file: "watches.db", keep: "progress", contents: "what each watch has found and reported" }),
  copyAlerts: defineState({
    file: "copy-alerts.json",
    keep: "progress",
    contents: "the last notification about the copies of each collection",
  }),
  audits: defineState({
    file: "audits.json",
    keep: "progress",
    contents: "results of [audits](divided-collections.md#audits)",
  }),
  listReaders: defineState({
    file: "list-readers.json",
    keep: "progress",
    contents: "when trusted peers last read the lists of files",
  }),
  syncRuns: defineState({
    file: "sync-runs.json",
    keep: "progress",
    contents: "when policies and mirrors last succeeded at each peer",
  }),
  peers: defineState({ file: "peers.json", keep: "progress", contents: "the peers that the node has seen" }),
  faults: defineState({ file: "peer-faults.json", keep: "progress", contents: "wrong files that peers sent lately" }),
  groupStatuses: defineState({
    file: "group-statuses.json",
    keep: "progress",
    contents: "what the members of groups last reported, and for how long they have been away",
  }),
  archiveCopies: defineState({
    file: "archive-copies/",
    keep: "progress",
    impliesFiles: true,
    contents: "the progress of [copies from other archives](../federate/other-software.md#copy-a-page-or-a-site)",
  }),
  copyMap: defineState({
    file: "copies.db",
    keep: "progress",
    endsWithFailover: true,
    contents: "when each file was verified, and the lists of other holders",
  }),
  comparisons: defineState({
    file: "comparisons/",
    keep: "progress",
    contents:
      "[comparisons](../curate/quality.md#compare-the-replay-with-the-live-site) of archived pages with what crawls saw",
  }),

  openSearch: defineState({
    file: "opensearch.db",
    keep: "cache",
    contents: "which pages OpenSearch has, and texts that wait to be sent to it",
  }),
  sites: defineState({
    file: "sites.db",
    keep: "cache",
    contents: "the [sites of each collection](../curate/collections.md#describe-and-feature-sites)",
  }),
  hollowRevisits: defineState({
    file: "hollow-revisits.db",
    keep: "cache",
    contents: "the [revisits without content](../understand/crawler.md#revisits-without-content)",
  }),
  checksums: defineState({
    file: "checksums.db",
    keep: "cache",
    contents: "MD5 and SHA-1 of [listed files](../read/export.md#wasapi)",
  }),
  comparisonProgress: defineState({
    file: "compared-files.json",
    keep: "cache",
    contents: "how far the files of mirrors were [compared with their copies](mirrors.md#erased-pages)",
  }),
  lists: defineState({
    file: "lists/",
    keep: "cache",
    contents: "[plain lists](../operate/test-backups.md#read-a-data-folder) for people, written on request",
  }),
  incoming: defineState({ file: "incoming/", keep: "cache", contents: "files that are being received" }),
  uploads: defineState({
    file: "uploads/",
    keep: "cache",
    contents: "[interrupted uploads](uploads-and-sources.md#large-files)",
  }),
  transfers: defineState({
    file: "transfers/",
    keep: "cache",
    contents: "parts of files that are being copied from peers",
  }),
  crawls: defineState({
    file: "crawls/",
    keep: "cache",
    contents: "what each crawl has fetched and still has to fetch; read replicas keep checkpoints of it",
  }),
  thumbnails: defineState({
    file: "thumbnails/",
    keep: "cache",
    contents: "[thumbnails](sites-and-thumbnails.md#thumbnails) of pages",
  }),
  thumbnailBrowser: defineState({
    file: "thumbnail-browser/",
    keep: "cache",
    contents: "the profile of the browser that renders thumbnails",
  }),
  sourceParts: defineState({ file: "source-parts/", keep: "cache", contents: "partial downloads from sources" }),
  objectStore: defineState({
    file: "object-store.json",
    keep: "cache",
    contents:
      "which files are in the [bucket](../operate/storage.md#keep-files-in-a-bucket), and in which folder of it",
  }),
  snapshot: defineState({ file: "snapshot.json", keep: "cache", contents: "the current index snapshot in the bucket" }),
  verifiedObjects: defineState({
    file: "verified-objects.json",
    keep: "cache",
    contents: "objects that were verified for snapshots",
  }),
  undeclaredChecked: defineState({
    file: "undeclared-checked",
    keep: "cache",
    contents: "marks that files without a collection and without known rules were recorded as private",
  }),
  ownRecord: defineState({
    file: "peer-record.json",
    keep: "cache",
    contents: "what the node tells peers about itself",
  }),

  lock: defineState({ file: "lock", keep: "member", contents: "held by the process that works on the folder" }),
  controlSocket: defineState({
    file: "control.sock",
    keep: "member",
    contents: "the socket for commands; only the node's own user may open it",
  }),
  reserve: defineState({ file: "reserve/", keep: "member", contents: "space that is released on a full disk" }),
  feedEpochs: defineState({
    file: "feed-epochs.json",
    keep: "member",
    contents: "where earlier runs ended, so that peers notice a return to an older copy",
  }),
  lastRun: defineState({
    file: "last-run.json",
    keep: "member",
    contents: "the bucket, the proxy and the role of the node, for commands while it is stopped",
  }),
  redis: defineState({
    file: "redis.json",
    keep: "member",
    contents: "which generation of the data in Redis it saw last",
  }),
  drillScratch: defineState({ file: "drill/", keep: "member", contents: "what a running restore drill has fetched" }),
  identityReplaced: defineState({
    file: "identity-replaced.txt",
    keep: "member",
    contents: "the warning `identity-replaced`, until it is dismissed",
  }),
  restoredRestrictions: defineState({
    file: "restored-restrictions.ndjson",
    keep: "member",
    contents: "restrictions that a restore has yet to apply",
  }),
  restoredRules: defineState({
    file: "restored-rules.json",
    keep: "member",
    contents: "rules of a backup that a restore has yet to compare with the declared ones",
  }),
  restoredTakedowns: defineState({
    file: "restored-takedowns.json",
    keep: "member",
    contents: "withdrawn files whose captures a restore has yet to look for in other files",
  }),
  restoringText: defineState({
    file: "restoring-text.json",
    keep: "member",
    contents: "the full-text index that a restore has yet to download",
  }),
  restoringSnapshot: defineState({
    file: "restoring-snapshot",
    keep: "member",
    contents: "exists while a read replica restores an index snapshot",
  }),
  replica: defineState({
    file: "replica.json",
    keep: "member",
    contents: "the progress of a read replica, and files that no other pod could serve",
  }),
  progressCopied: defineState({
    file: "progress-copied",
    keep: "member",
    contents: "exists while the [progress](#progress) is a copy of the primary's",
  }),
  progressDrafts: defineState({ file: "progress-drafts/", keep: "member", contents: "progress that is being copied" }),
  ledgerHandover: defineState({
    file: "opensearch-handover/",
    keep: "member",
    contents: "the primary that a read replica follows, and [its ledger](opensearch.md#promotion) while that arrives",
  }),
  pendingRestriction: defineState({
    file: "pending-restriction",
    keep: "member",
    contents: "exists while a read replica [lacks a restriction](replicas.md#a-replica-cannot-follow)",
  }),
  absence: defineState({
    file: "absence.json",
    keep: "member",
    contents: "when a primary or read replica last ran, and [how long it was down](replicas.md#a-replica-was-down)",
  }),
  takingBack: defineState({
    file: "taking-back",
    keep: "member",
    contents: "exists while a primary recovers its files from a read replica",
  }),
  term: defineState({
    file: "term.json",
    keep: "member",
    contents: "the last promotion that the journal was checked against",
  }),
  followedPrimary: defineState({
    file: "followed-primary.json",
    keep: "member",
    contents: "with files in a bucket, the primary that this member last followed as a replica",
  }),
  journalDigests: defineState({
    file: "journal.ndjson.digests",
    keep: "member",
    contents: "a digest of each line, which reveals [damage in the journal](../operate/repair-journal.md)",
  }),
  diverged: defineState({
    file: "diverged/",
    keep: "member",
    contents: "journal lines that were handed over after a promotion, and copies of damaged ones",
  }),
  fixity: defineState({
    file: "fixity.json",
    keep: "member",
    contents: "the place of the [fixity pass](fixity-and-limits.md#the-fixity-pass), and when it was last complete",
  }),
  damaged: defineState({
    file: "damaged-files.txt",
    keep: "member",
    contents: "[damaged files](../understand/troubleshooting.md#damaged-files) that are not repaired yet",
  }),
};

type DataFiles = { readonly [Name in keyof typeof FILE_STATES]: string };

export function dataFiles(dataDir: string): DataFiles {
  const paths = Object.entries(FILE_STATES).map(([name, { file }]) => [name, pathIn(dataDir, file)]);
  return Object.fromEntries(paths) as DataFiles;
}

/** The paths of all entries that survive in this way. */
export function filesKeptAs(dataDir: string, keep: Keep): readonly string[] {
  return Object.values(FILE_STATES).flatMap((state) => (state.keep === keep ? pathIn(dataDir, state.file) : []));
}

function pathIn(dataDir: string, file: string): string {
  return join(dataDir, file.endsWith("/") ? file.slice(0, -1) : file);
}

/** The folder below `blobs` that holds the stored files. */
export function blobTree(blobs: string): string {
  return join(blobs, "sha256");
}

/** The path of a stored file, sharded by hash prefix because some volumes are slow with many files in one folder. */
export function blobPath(blobs: string, hash: string): string {
  return join(blobTree(blobs), hash.slice(0, 2), hash.slice(2, 4), hash);
}
