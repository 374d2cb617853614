/**
 * The log of what users changed in the archive: who, when and what. Its entries are lines of the journal (`edits.ts`),
 * so that read replicas, backups and a rebuild have them.
 */
import { createHash, randomBytes } from "node:crypto";
import { open, rm } from "node:fs/promises";
import { readIfExists } from "../../platform/files/durable-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { background, type Timer } from "../../platform/scheduling/background.ts";
import type { Edit, EditService, NewEdit } from "./edits.ts";

export interface Change {
  /** RFC 3339. */
  readonly at: string;
  /** As entered at the login; empty for a request with only the access token. */
  readonly author: string;
  readonly action: ChangeAction;
  /** Absent for changes to the whole archive. */
  readonly collection?: string | undefined;
  /** What was changed, such as the name of a file. */
  readonly subject: string;
}

/** `command`: any command of the command line, in entries that releases up to 9619e632 wrote. */
export type ChangeAction =
  | "upload"
  | "withdraw"
  | "trash"
  | "erase"
  | "erase-page"
  | "restore"
  | "reject-withdrawal"
  | "tag"
  | "make-collection"
  | "change-collection"
  | "delete-collection"
  | "start-crawl"
  | "stop-crawl"
  | "pause-crawl"
  | "resume-crawl"
  | "repeat-crawl"
  | "continue-crawl"
  | "retry-crawl"
  | "retry-crawl-in-browser"
  | "schedule-crawl"
  | "exclude-from-crawl"
  | "edit-crawl"
  | "delete-crawl"
  | "create-campaign"
  | "change-campaign"
  | "delete-campaign"
  | "restore-campaign"
  | "join-campaign"
  | "approve-campaign"
  | "leave-campaign"
  | "review-capture"
  | "fetch-missing"
  | "start-copy"
  | "cancel-copy"
  | "save-other-archive"
  | "remove-other-archive"
  | "trust-peer"
  | "block-peer"
  | "unblock-peer"
  | "change-peer"
  | "remove-peer"
  | "create-invitation"
  | "revoke-invitation"
  | "use-invitation"
  | "accept-invitation"
  | "save-group"
  | "join-group"
  | "leave-group"
  | "remove-group"
  | "approve-member"
  | "unapprove-member"
  | "remove-member"
  | "give-up-member"
  | "change-coordinator"
  | "save-policy"
  | "remove-policy"
  | "add-mirror"
  | "change-mirror"
  | "remove-mirror"
  | "delete-mirror"
  | "consent-mirror"
  | "erase-withdrawn"
  | "adopt-collection"
  | "hand-over-collection"
  | "verify-copies"
  | "free-copy"
  | "copies-removed"
  | "start-backup"
  | "cancel-backup"
  | "start-drill"
  | "file-missing"
  | "file-damaged"
  | "file-repaired"
  | "cancel-restore"
  | "initialize-folder"
  | "import-unknown-files"
  | "dismiss-unknown-files"
  | "dismiss-warning"
  | "repair-journal"
  | "accept-journal"
  | "confirm-primary"
  | "allow-reads"
  | "restore-backup"
  | "save-session"
  | "remove-session"
  | "save-source"
  | "remove-source"
  | "describe-site"
  | "reset-site"
  | "remove-site"
  | "crawl-site"
  | "stop-site"
  | "ask-to-hide-site"
  | "keep-site-visible"
  | "accept-site"
  | "crawl-to-sites"
  | "start-trial"
  | "keep-trial"
  | "discard-trial"
  | "save-notification"
  | "remove-notification"
  | "save-watch"
  | "remove-watch"
  | "add-role"
  | "remove-role"
  | "change-appearance"
  | "save-translation"
  | "remove-translation"
  | "enable-relay"
  | "disable-relay"
  | "create-token"
  | "revoke-token"
  | "end-logins"
  | "export-identity"
  | "import-identity"
  | "command";

export type ChangeDetails = Pick<Change, "action" | "collection" | "subject">;

export interface AuditLogService {
  /**
   * Never throws, because the change itself has already been made. If the node is killed, the changes of the last tenth
   * of a second may be missing.
   */
  record(author: string, change: ChangeDetails): Promise<void>;
  /** The newest first. */
  latest(): Promise<readonly Change[]>;
  /** The oldest first. */
  all(): AsyncIterable<Change>;
}

interface ChangePage {
  readonly changes: readonly Change[];
  /** Absent on the last page. */
  readonly next?: string;
}

const KIND = "change";
const LATEST = 500;
const PER_PAGE = 1_000;
/** Changes are batched for this long, so that a client that uploads many files does not wait for the log. */
const BATCH_MS = 100;

interface AuditLogParts {
  readonly edits: Pick<EditService, "write" | "list">;
  /**
   * The file in which commands record changes while no node runs, and in which earlier versions recorded all changes.
   * It is imported into the journal at startup.
   */
  readonly file: string;
  readonly now: () => Date;
  /** Called when changes cannot be stored. */
  readonly failed: (error: unknown) => void;
}

export class AuditLog implements AuditLogService, Component {
  readonly name = "audit log";
  readonly #parts: AuditLogParts;
  #batch: readonly NewEdit[] = [];
  #timer: Timer | undefined;
  /** Resolves when the previous batch is stored. */
  #storing: Promise<void> = Promise.resolve();

  constructor(parts: AuditLogParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    const { edits, file, failed } = this.#parts;
    try {
      const noted = changesIn(await readIfExists(file));
      for (let at = 0; at < noted.length; at += PER_PAGE) await edits.write(...noted.slice(at, at + PER_PAGE));
      await rm(file, { force: true });
    } catch (error) {
      // The file stays for the next start.
      failed(error);
    }
  }

  async stop(): Promise<void> {
    await this.#store();
  }

  async record(author: string, change: ChangeDetails): Promise<void> {
    const at = this.#parts.now().toISOString();
    this.#batch = [...this.#batch, changeEdit({ at, author, ...change })];
    this.#timer ??= background.after(BATCH_MS, () => void this.#store());
  }

  async #store(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    const batch = this.#batch;
    this.#batch = [];
    const { edits, failed } = this.#parts;
    if (batch.length > 0) this.#storing = this.#storing.then(() => edits.write(...batch).catch(failed));
    await this.#storing;
  }

  async latest(): Promise<readonly Change[]> {
    return (await this.page(LATEST)).changes;
  }

  /** The newest first. @param after - `next` of the previous page: a key, with "_" for its space so that it fits a URL */
  async page(limit: number, after?: string): Promise<ChangePage> {
    await this.#store();
    const query = { kind: KIND, after: after?.replace("_", " "), limit: limit + 1, descending: true };
    const found = await this.#parts.edits.list(query);
    const last = found.length > limit ? found[limit - 1] : undefined;
    return { changes: found.slice(0, limit).map(changeOf), ...(last && { next: last.key.replace(" ", "_") }) };
  }

  async *all(): AsyncGenerator<Change, void> {
    await this.#store();
    for (let after: string | undefined; ;) {
      const page = await this.#parts.edits.list({ kind: KIND, after, limit: PER_PAGE });
      yield* page.map(changeOf);
      if (page.length < PER_PAGE) return;
      after = page.at(-1)?.key;
    }
  }
}

/** Records a change while no node runs on the folder. */
export async function recordOfflineChange(file: string, change: Change): Promise<void> {
  await using opened = await open(file, "a", 0o600);
  // Starts with a newline, because a full volume may have truncated the previous line.
  await opened.appendFile(`\n${JSON.stringify(change)}`);
}

/** For a change that the archive makes by itself, also while no node runs. */
export function changeEdit(change: Change): NewEdit {
  return editOf(change, randomBytes(8).toString("hex"));
}

/** Keys sort by time. */
function editOf({ at, author, action, collection, subject }: Change, id: string): NewEdit {
  return { kind: KIND, key: `${at} ${id}`, value: { action, subject }, collection, author, editedAt: at };
}

function changeOf({ editedAt, author, collection, value }: Edit): Change {
  const { action, subject } = value as Pick<Change, "action" | "subject">;
  return { at: editedAt, author, action, collection, subject };
}

/** The same lines always get the same keys, because the node may stop before the file is deleted. */
function changesIn(text = ""): readonly NewEdit[] {
  return text.split("\n").flatMap((line, at) => {
    const change = parsed(line);
    const id = createHash("sha256").update(`${at} ${line}`).digest("hex").slice(0, 16);
    return change === undefined ? [] : [editOf(change, id)];
  });
}

/** @returns `undefined` for a truncated line */
function parsed(line: string): Change | undefined {
  try {
    const change = JSON.parse(line) as Change | null;
    return typeof change?.at === "string" && typeof change.author === "string" ? change : undefined;
  } catch {
    return undefined;
  }
}
