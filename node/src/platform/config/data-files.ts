/** The only definition of the data folder's layout: every file and folder, and what it holds. */
import { join } from "node:path";
import { SEED_LISTS_FOLDER, SETTINGS_FILE } from "../../contract/settings-files.ts";

export function dataFiles(dataDir: string) {
  const at = (name: string) => join(dataDir, name);
  return {
    /** Held while a process works on the folder. */
    lock: at("lock"),
    /** The socket through which commands reach the running node. */
    controlSocket: at("control.sock"),

    /** The stored files: see {@link blobPath}. */
    blobs: at("blobs"),
    /** Files being received; cleaned up at start. */
    incoming: at("incoming"),
    /** The ordered log of stored files. All indexes can be rebuilt from it and the blobs. */
    journal: at("journal.ndjson"),
    /** Changes made by commands while the node was stopped; the next start moves them into the journal. */
    changes: at("changes.ndjson"),
    catalog: at("catalog.db"),
    /** Where earlier runs of the node ended, by which it recognises cursors from before a rollback. */
    feedEpochs: at("feed-epochs.json"),
    fullText: at("fulltext.db"),
    /** Which pages and captures OpenSearch has, and texts that wait to be sent to it. */
    openSearch: at("opensearch.db"),
    /** The sites of each collection, derived from the catalog. */
    sites: at("sites.db"),
    /** MD5 and SHA-1 digests of files, for download tools that need them. */
    checksums: at("checksums.db"),

    /** Partial resumable uploads. */
    uploads: at("uploads"),
    /** Parts of files that are being copied from peers. */
    transfers: at("transfers"),
    /** The files that policies want, and the cursors into peers' lists. */
    wanted: at("sync.db"),
    /** One folder per crawl: its frontier and the files being written. */
    crawls: at("crawls"),
    /** One file per copy from another archive: its progress, and what is left to do. */
    archiveCopies: at("archive-copies"),
    /** The passwords that users entered for the proxies of crawls, encrypted. */
    proxyPasswords: at("proxy-passwords.json"),
    /** Webhook URLs and mail passwords that users entered, encrypted. */
    notificationSecrets: at("notification-secrets.json"),
    /** Logins for crawls, encrypted. */
    savedSessions: at("saved-sessions.json"),
    /** Differences between replayed pages and what crawls recorded, with screenshots. */
    comparisons: at("comparisons"),
    /** Thumbnails of pages, one folder per collection. They can be made again. */
    thumbnails: at("thumbnails"),
    /** The profile of the browser that renders thumbnails, while it runs. */
    thumbnailBrowser: at("thumbnail-browser"),
    /** One file per source, listing the files already ingested. */
    sources: at("sources"),
    /** The files of sources with `inPlace`, and which archive files are in them. */
    inPlace: at("in-place.db"),
    /** The queries of source URLs that users entered, encrypted. */
    sourceSecrets: at("source-secrets.json"),
    /** One folder per source, with partial downloads. */
    sourceParts: at("source-parts"),
    /** Progress of offloading files to the bucket, and their prefix there. */
    objectStore: at("object-store.json"),
    /** The bucket and the role that the node last ran with, for commands on the stopped node. */
    lastRun: at("last-run.json"),
    /** Of a primary with a bucket: the current index snapshot. */
    snapshot: at("snapshot.json"),
    /** Objects that were verified for snapshots while their files are still on the volume. */
    verifiedObjects: at("verified-objects.json"),
    /** Of a read replica: exists while an index snapshot is being restored. */
    restoringSnapshot: at("restoring-snapshot"),
    /** Which generation of the data in Redis this member saw last, and since when. */
    redis: at("redis.json"),
    /** The time and result of the last backup. */
    backup: at("backup.json"),
    /** Result of the last restore that the federation document requested. */
    restore: at("restore.json"),
    /** The backup from which the volume was filled. */
    restoredBackup: at("restored-backup.json"),
    /** The last promotion that this member's journal was checked against. */
    term: at("term.json"),
    /** Journal lines that this member had and a promoted primary lacked, one file for each time. They were sent to the primary. */
    diverged: at("diverged"),
    /** Hashes of files that a restored backup listed but did not contain; deleted once all are present. */
    lacking: at("lacking-files.txt"),
    /** Hashes of missing and damaged files that are not repaired yet; deleted when there are none. */
    damaged: at("damaged-files.txt"),
    /**
     * On a read replica: when it first caught up, and the files that the primary could not serve. On a primary that
     * lost its volume: the files that no replica could serve.
     */
    replica: at("replica.json"),
    /** When trusted peers last read the file lists of collections. */
    listReaders: at("list-readers.json"),
    /** The copy map: when each file was verified here, and the lists of the other holders. */
    copyMap: at("copies.db"),
    /** The last notification about the copies of each collection. */
    copyAlerts: at("copy-alerts.json"),
    /** What each watch has found, and what it has reported. */
    watches: at("watches.db"),
    /** The audit results of peers. */
    audits: at("audits.json"),
    peers: at("peers.json"),
    ownRecord: at("peer-record.json"),
    /** Identities that their owners revoked. */
    revocations: at("revocations.json"),
    /** Recent faults of peers that sent bad data. */
    faults: at("peer-faults.json"),
    /** A random value that open invitations depend on. Backups and read replicas do not have it. */
    invitationEpoch: at("invitation-epoch"),
    /** Former identities of peers, and their recovery keys. */
    moves: at("moves.json"),

    /** Copies of the current documents. Without an operator, these are the originals. */
    trust: at("trust.json"),
    federation: at("federation.json"),
    /** Copy of the operator's settings document, without its credentials. */
    settings: at(SETTINGS_FILE),
    /** The seed lists that this document names. */
    seedLists: at(SEED_LISTS_FOLDER),
    /** Keys and token of a node without an operator. */
    keys: at("keys"),
    accessToken: at("access-token"),
    /** Exists while a primary that lost its volume is restoring its files from a read replica. */
    takingBack: at("taking-back"),
  } as const;
}

/** The folder below `blobs` that holds the stored files. */
export function blobTree(blobs: string): string {
  return join(blobs, "sha256");
}

/** The path of a stored file, sharded by hash prefix because some volumes are slow with many files in one folder. */
export function blobPath(blobs: string, hash: string): string {
  return join(blobTree(blobs), hash.slice(0, 2), hash.slice(2, 4), hash);
}
