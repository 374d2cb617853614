/**
 * Everything that can need the attention of an administrator, by code. Codes appear in the API, in conditions and as
 * labels of a metric, so they are never renamed. `docs/reference/problems.md` is generated from this table.
 */
import Type, { type Static } from "typebox";

/** `error`: something has failed, or files are at risk. `warning`: less serious. */
export const SEVERITIES = ["error", "warning"] as const;
export type Severity = (typeof SEVERITIES)[number];

type ProblemArea =
  | "storage"
  | "collections"
  | "search"
  | "collecting"
  | "federation"
  | "backups"
  | "replicas"
  | "configuration"
  | "monitoring";

interface ProblemKind {
  readonly severity: Severity;
  /** The subject of a problem that names no other. */
  readonly area: ProblemArea;
  /** Names nothing of the archive, so anybody may read it. */
  readonly summary: string;
  /** Applies unless the problem has a more specific one. */
  readonly remedy: string;
}

const ofSeverity =
  (severity: Severity) =>
  (area: ProblemArea, summary: string, remedy: string): ProblemKind => ({ severity, area, summary, remedy });
const [error, warning] = [ofSeverity("error"), ofSeverity("warning")];

const SEE_LOG = "Fix the cause; the log has details.";
const SEE_PAGE = "Fix the cause that its page names.";

export const PROBLEM_KINDS = {
  "storage-unwritable": error("storage", "the volume is full or read-only", "Enlarge or repair the volume."),
  "volume-low": warning("storage", "the volume is nearly full", "Enlarge it, or free space."),
  "volume-split": error(
    "storage",
    "the folder blobs/ is on another mount than the data folder",
    "Move it onto the volume.",
  ),
  "index-damaged": error(
    "storage",
    "the index of captures is damaged",
    "Run archive-node rebuild, or kubectl archive rebuild.",
  ),
  "journal-damaged": error("storage", "the journal is damaged", "Run archive-node journal repair."),
  "bucket-failing": error(
    "storage",
    "the bucket or folder of the files fails",
    "Check the bucket and its credentials, or the folder's mount.",
  ),
  "deletion-refused": warning(
    "storage",
    "the bucket or folder refuses to delete withdrawn files",
    "End its retention lock or hold, or allow deletions. The archive keeps trying.",
  ),
  "folder-unresponsive": error("storage", "a mounted folder does not respond", "Check the file server."),
  "folder-permissions": warning(
    "storage",
    "Kubernetes may change the files of a share, or fail to mount it",
    "Give its top folder the pod's fsGroup and mode 2770.",
  ),
  "file-damaged": error("storage", "a stored file is missing or damaged", "Upload or restore an intact copy."),
  "fixity-overdue": error(
    "storage",
    "the stored files have not all been checked for too long",
    "Check that the volume, the bucket and all sources can be read, and fast enough. The log names a file that cannot.",
  ),
  "key-damaged": error("storage", "a key file is missing or damaged", "Import the exported identity key."),
  "files-unknown": warning(
    "storage",
    "the bucket or folder has files that the archive lacks",
    "Import or dismiss them.",
  ),
  "volume-lost": error(
    "storage",
    "the archive had files, and has started on an empty volume",
    "Restore a backup or rebuild it from mirrors, or dismiss this to go on without the files and takedowns.",
  ),
  "files-lost": error("storage", "the archive lacks files that it once had", "Upload or restore them."),

  "collection-undeclared": error("collections", "files are in no declared collection", "Declare the collection."),
  "collection-change-failed": error("collections", "a change of collections is not in effect", SEE_LOG),
  "collection-rules": warning("collections", "a collection differs from its settings", "Review its settings."),
  "collection-name-refused": error("collections", "a declared name cannot be used", "Choose another one."),
  "description-overridden": warning("collections", "a description differs from the declared one", "Review both."),
  "embargo-short": warning("collections", "the age in a rule has the unit m", "For months, write days, such as 186d."),
  "erasure-stalled": warning(
    "collections",
    "the erasure of a page has failed, or has been incomplete for an hour",
    "Remove the cause that `archive-node erasure show` names. The page stays hidden meanwhile.",
  ),
  "erasure-copy-missing": error(
    "collections",
    "after a restore, the archive lacks a file that the erasure of a page has rewritten",
    "Recover the file from a later backup or a mirror, as the list of decisions offers.",
  ),
  "trash-overdue": warning("collections", "the trash is not emptied", "Check the clock, and review the trash."),
  "trash-unreviewed": warning(
    "collections",
    "a takedown of another version or copy, in a backup or at a former owner has moved a file into the trash",
    "Withdraw the pages that must stay hidden and restore the file, or erase it.",
  ),
  "withdrawal-misdated": error(
    "collections",
    "a withdrawal has an invalid date",
    "It hides at least its whole year. Withdraw the page with the right dates, then undo the old withdrawal.",
  ),
  "records-in-doubt": warning(
    "collections",
    "records that name their page only by an id are hidden, because they may belong to a hidden page",
    "Repair or withdraw an unreadable file. A mirror needs all files, which it may get only as a custodian. If the file was erased, move the files with such records to another collection.",
  ),
  "withdrawal-requested": warning("collections", "a peer asks for a withdrawal", "Accept or reject the request."),

  "opensearch-failing": error("search", "OpenSearch cannot be used", "Check its servers and credentials."),
  "opensearch-copying": warning("search", "the full text is being copied to OpenSearch", "Wait until it is done."),
  "text-restoring": warning("search", "the full-text index is being restored", "Wait until it is done."),
  "text-not-indexed": warning("search", "the text of some files is not searchable", SEE_LOG),

  "crawl-failed": error("collecting", "a configured or scheduled crawl captured nothing", "See its report."),
  "crawl-seeds-missed": warning(
    "collecting",
    "some seeds of a crawl got no page",
    "Continue the crawl, raise its limits, or correct the seeds.",
  ),
  "login-crawl-held": warning(
    "collecting",
    "a crawl has a login and no private collection, so its captures wait on trial",
    "Give it a private collection, or set `publish`. Then keep or discard the trial.",
  ),
  "login-pages-published": warning(
    "collecting",
    "a crawl with a login has stored pages in a collection that is not private",
    "Withdraw them or make the collection private. If they may be read, set `publish`.",
  ),
  "single-crawl-failed": warning("collecting", "a single crawl captured nothing", "Repeat or delete it."),
  "crawl-cannot-run": error("collecting", "a crawl cannot run", SEE_PAGE),
  "revisits-hollow": warning(
    "collecting",
    "the latest captures of some URLs refer to content that is missing or hidden",
    "Crawl them again, add the files with their originals, or withdraw them.",
  ),
  "site-login-unusable": error("collecting", "a saved site login no longer works", "Save it again, or delete it."),
  "source-failing": error("collecting", "a source cannot be read", SEE_PAGE),
  "source-incomplete": warning("collecting", "a source has files that are left out", SEE_PAGE),
  "campaign-blocked": error("collecting", "a campaign cannot be published or followed", SEE_PAGE),
  "campaign-cannot-crawl": error("collecting", "this archive cannot crawl for a campaign", SEE_PAGE),
  "campaign-files-missing": error("collecting", "files of a campaign cannot be collected", SEE_PAGE),
  "campaign-participant": warning("collecting", "a participant of a campaign does not crawl", "Ask its operators."),
  "campaign-limit": warning("collecting", "a campaign is blocked by a limit", "Raise its limits, or stop the run."),
  "campaign-changed": warning("collecting", "changes of a campaign wait for approval", "Review them."),
  "other-archive-failing": warning("collecting", "a Memento or CDX archive fails", "Check its address."),
  "archive-copy-failed": warning("collecting", "a copy from another archive has failed this week", "Start it again."),

  "peer-unreachable": error("federation", "a peer cannot be reached", "Run archive-node peer check."),
  "peer-banned": error("federation", "a peer has sent wrong data", "Ask its operators to check their storage."),
  "peer-unconfirmed": warning("federation", "an archive waits to be trusted", "Approve or block it."),
  "peers-not-restored": warning("federation", "FederationPeers are not restored yet", "Check that the operator runs."),
  "address-unreachable": warning("federation", "peers cannot reach this archive", "Check its address and firewall."),
  "identity-duplicated": error("federation", "another node has the same identity", "Stop one of them."),
  "identity-replaced": warning(
    "federation",
    "the archive has started without its keys, and has a new node id",
    "Import the former key. If the new id is intended, dismiss this warning in the list of decisions.",
  ),
  "identity-not-exported": warning("federation", "the identity key has no copy", "Export it."),
  "copying-failed": error("federation", "a policy or mirror cannot copy files", SEE_PAGE),
  "copying-stopped": error("federation", "restrictions keep a policy from copying", "Use a mirror and a custodian."),
  "copies-too-few": error("federation", "files have too few verified copies", "See the holders in the copy map."),
  "copies-unattainable": error("federation", "a collection has too few holders", "Find another holder."),
  "copies-below-target": warning(
    "federation",
    "a collection in a group has its minimum of copies, but cannot reach its target",
    "See the cause in the copy map.",
  ),
  "collection-orphaned": error(
    "federation",
    "the owner of a collection is lost",
    "Rebuild the owner, or adopt the collection.",
  ),
  "takedown-unconfirmed": error(
    "federation",
    "a holder has not confirmed a takedown or new rules for an hour",
    "Ask its staff, or remove it if it is gone for good.",
  ),
  "custodian-needed": warning(
    "federation",
    "files with hidden captures have no copy, because only custodians get them",
    "The owner can name a holder as a custodian.",
  ),
  "holder-full": warning("federation", "a holder has no room for further files", "Ask it for more space."),
  "holder-too-old": warning(
    "federation",
    "a holder runs a release that is too old, so its copy is closed and does not count",
    "Ask it to upgrade.",
  ),
  "mirror-at-risk": error("federation", "a mirrored collection has too few copies", "Tell its owner."),
  "mirror-not-following": error("federation", "a mirror does not follow its owner", SEE_PAGE),
  "consent-needed": warning(
    "federation",
    "a mirror or a policy's copies need consent to a change",
    "Review the change.",
  ),
  "copies-limit-access": warning(
    "federation",
    "a collection stays less open than it is declared, because it has restricted copies",
    "Declare it as Federation, without reading rooms, or ask the source to publish its files.",
  ),
  "copies-limit-peers": warning(
    "federation",
    "some partners cannot search a collection, because the source of its restricted copies has not named them",
    "Ask the source to trust them, or to upgrade, or keep its files in a mirror instead.",
  ),
  "copies-widened": warning(
    "federation",
    "a partner has overruled the access level of a collection for its copies",
    "Ask it to undo that, or block it.",
  ),
  "record-not-published": error("federation", "mirrors do not get the changes of a collection", SEE_LOG),
  "group-copies-failed": error("federation", "the copies that it keeps for a group are not updated", SEE_LOG),
  "handover-failed": error("federation", "a collection does not reach its new owner", SEE_LOG),
  "recovery-blocked": error("federation", "a collection is not recovered", "See archive-node collection restores."),
  "holder-unanswered": warning(
    "federation",
    "a collection has opened after a failover without the response of a holder",
    "Bring the holder back, or remove it. Until then, repeat the takedowns whose response warned of a lacking replica.",
  ),
  "group-not-joined": error("federation", "a group has refused or removed this archive", "Ask its coordinator."),
  "group-member-waiting": warning("federation", "a member of a group waits for approval", "Approve or decline it."),
  "group-removal-unconfirmed": warning("federation", "a member was removed from a group", "Confirm the removal."),
  "group-coordinator-lost": warning("federation", "the coordinator of a group is lost", "Agree on a successor."),
  "group-handover-offered": warning("federation", "a member offers a collection", "Accept it, or tell that member."),
  "adopted-files-lost": warning(
    "federation",
    "an adopted collection lacks files that no member has",
    "Upload them if other copies exist. The warning ends after 30 days.",
  ),
  "group-adoption-pending": warning(
    "federation",
    "a group has another owner for a collection of this archive",
    "Adopt it, or accept its adoption, on the group's page.",
  ),
  "group-space-missing": warning("federation", "a group lacks space for copies", "Offer more, or add a member."),
  "group-approval-missing": warning("federation", "a missing approval can block a repair", "Approve the member."),
  "group-substitutes-missing": warning(
    "federation",
    "a collection of a lost owner has no substitute left",
    "Adopt it, or rebuild its owner.",
  ),
  "group-copies-too-few": error(
    "federation",
    "a collection of a lost owner has too few copies",
    "Adopt it, or rebuild its owner.",
  ),

  "identity-missing": error(
    "backups",
    "the archive lacks the identity key of its backups",
    "Restore it with that key, or keep the new identity as the message says.",
  ),
  "backup-failed": error("backups", "the last backup failed", "Fix the cause, then start a backup."),
  "backup-drill-failed": error("backups", "the last restore drill failed", "Fix the cause, then start a drill."),
  "backup-untested": warning(
    "backups",
    "the last restore drill could not test the backup",
    "Raise the memory limit, then start a drill.",
  ),
  "backup-bucket-unusable": error(
    "backups",
    "the bucket or folder for backups cannot be used",
    "Check the bucket and its credentials, or the folder's mount.",
  ),
  "backup-not-restored": warning(
    "backups",
    "the archive has started empty beside the backups of other archives",
    "If it replaces one of them, stop it, import that archive's key into an empty data folder, and start it there. If it is new, this warning ends with its first backup of files.",
  ),
  "restore-in-doubt": warning(
    "backups",
    "a damaged backup may have had restrictions that the restored one lacks",
    "Repeat missing restrictions, open the collections, then dismiss this warning in the list of decisions.",
  ),
  "backup-uncontinued": error("backups", "the archive lacks files of a backup", "Restore or supersede the backup."),
  "backup-lacks-restrictions": error("backups", "recent restrictions are not backed up", SEE_LOG),

  "replica-outdated": error("replicas", "a read replica lacks a restriction", "Check its connection to the primary."),
  "replica-stale": error(
    "replicas",
    "a read replica refuses readers, because it was down and may lack takedowns",
    "Bring back the primary, or promote a replica. To serve without those takedowns, run archive-node replica allow on it.",
  ),
  "replica-not-following": error("replicas", "a read replica does not follow the primary", SEE_LOG),
  "replica-incomplete": warning("replicas", "a read replica lacks files, crawls or its index", SEE_LOG),
  "primary-recovering": error("replicas", "the primary has lost changes that replicas have", "Keep them running."),
  "primary-unconfirmed": error(
    "replicas",
    "the primary refuses changes, because it may have been replaced",
    "Bring back the operator or the successor. If both are down, run archive-node primary confirm.",
  ),
  "primary-confirmed-manually": warning(
    "replicas",
    "only an administrator has confirmed the primary",
    "Bring back the operator or the successor.",
  ),
  "primary-unmerged": warning(
    "replicas",
    "a former primary is not merged, so deletions in the bucket and erasures wait",
    "Start it as a replica. To give up its volume, set primary.replicas without its address and restart the primary.",
  ),
  "redis-unavailable": error("replicas", "Redis cannot be used", "Check its server and credentials."),

  "setting-invalid": error("configuration", "a setting is unknown or invalid", "Correct or remove it."),
  "configuration-not-applied": error("configuration", "a part of the configuration has no effect", "Correct it."),
  "proxy-unlisted": warning("configuration", "requests come through an unlisted proxy", "List it, if it is yours."),
  "token-unusable": error("configuration", "no access token is accepted", "Store a valid one."),
  "token-expiring": warning("configuration", "a personal token expires within a week", "Replace and revoke it."),
  "secrets-unreadable": error("configuration", "saved secrets cannot be opened", "Enter them again."),
  "certificate-expiring": warning("configuration", "a certificate expires within a week", "Renew it."),
  "certificate-expired": error("configuration", "a certificate has expired", "Renew it."),

  "notification-failed": error("monitoring", "a notification cannot be sent", "Correct and test its destination."),
  "watch-failing": warning("monitoring", "a watch fails, or notifies nobody", SEE_PAGE),
  "check-failed": error("monitoring", "a part of the archive cannot report its problems", SEE_LOG),
} as const;

export type ProblemCode = keyof typeof PROBLEM_KINDS;

export const SUMMARY_LIMITS = { codes: 128, messageChars: 512 } as const;

/** All problems with one code, for readers who are no administrators. A newer node may send unknown codes. */
export const ProblemSummarySchema = Type.Object({
  code: Type.String({ maxLength: 64 }),
  severity: Type.String({ maxLength: 16 }),
  message: Type.String({ maxLength: SUMMARY_LIMITS.messageChars }),
});
export type ProblemSummary = Static<typeof ProblemSummarySchema>;
