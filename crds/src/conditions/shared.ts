/** Reasons that conditions of several kinds share. */

/** What a reason means, and the next step for the user. */
type Reasons = Readonly<Record<string, string>>;

export interface ConditionDefinition {
  readonly meaning: string;
  readonly reasons: Reasons;
}

/** The definitions are the text of the reference. These two beginnings are a format, which the kubectl plugin reads. */
export const isPresentOnlyIfTrue = (meaning = ""): boolean => meaning.startsWith("Present and True only");
export const needsNoStep = (reasonText: string): boolean => reasonText.startsWith("Nothing to do");

export const READY_PENDING = "The operator has not finished reconciling the object yet. Wait.";

export const accepted = {
  Accepted: "The spec is valid, and all fields take effect. Nothing to do.",
  ValuesAdjusted:
    "The spec is valid, but some values were adjusted or do not have their apparent effect. The message says which, and what to use instead.",
  NotImplementedValue:
    "This release does not implement the value that the message names, and does not fall back to a weaker one. Use another value, or keep it for a later release.",
  InvalidSpec: "The spec passes the schema but is invalid; the message names the field. Change that field.",
} as const;

export const copiesSufficient = {
  Enough: "Nothing to do.",
  Copying: "Missing copies are being made. After an hour without progress, the reason becomes `TooFew`.",
  TooFew:
    "Some files have fewer verified copies than `minCopies`. `kubectl archive copies ARCHIVE COLLECTION` shows which holder is unreachable or lacks files.",
  Unattainable:
    "There are fewer known holders than `minCopies`. Ask more archives to mirror the collection, as custodians if it is restricted, or lower the number.",
  Unverified: "Only from pods of 0.2: some holders are too old to report verification. Ask them to upgrade.",
  RestoreNeeded:
    "An archive lacks the identity key or files of its backups, so the count proves nothing. See the ArchiveNode that the message names.",
  Pending: "The copies have not been counted yet, or the primary is not running. Wait.",
} as const;

export const consentPending = {
  OwnerChanged:
    "The owner of a mirror wants to delete files, keep fewer copies, show more, add custodians or hand the collection over. Review the change with `kubectl archive mirror ARCHIVE show NAME`, then run the command in the message. `spec.mirror.consent` of a SyncPolicy accepts some of these changes in advance, but never a handover. A group's mirrors follow the `consent` for that group.",
  Pending: READY_PENDING,
} as const;

export const reconciling = {
  Progressing: "Reconciliation is in progress; the message says what the operator is waiting for.",
} as const;

export const stalled = {
  InvalidSpec: "Retrying cannot help. Change the field that the message names.",
  Forbidden:
    "The API server denied a request of the operator: RBAC, quota or an admission policy. Grant what the message names; the request is retried within five minutes.",
} as const;

export const suspended = {
  SuspendedByUser: "`spec.suspend` is true; the message says what has stopped. Set it to false to resume.",
} as const;
