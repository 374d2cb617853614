/** What this archive knows about one other holder of one collection, and when it asks again. Times are monotonic. */
import type { HolderState } from "../../contract/reports/copy-map.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { COPY_LISTS, type ListedIndex, type ListPage, type Verification } from "../../protocol/copy-lists.ts";
import { GRACE_MS } from "../sync/replication/placement.ts";
import { AuditSchedule } from "./audit-schedule.ts";
import type { HolderReport, StoredHolder } from "./store/calls.ts";

/** A holder that has not responded for this long does not count, whatever the reason. */
const STALE_MS = 3 * COPY_LISTS.confirmationMs;
/** A holder cannot hide a shortage for longer than this by never finishing its list. */
const READING_MS = 30 * 60_000;
const NO_LIST_RETRY = { firstMs: 1_000, maxMs: COPY_LISTS.confirmationMs } as const;

/** A run that nobody will report on any more has failed. */
export function interrupted(run: Verification | undefined): Verification | undefined {
  return run?.state === "waiting" || run?.state === "running" ? { ...run, state: "failed" } : run;
}

export class Holder {
  readonly peer: string;
  readonly audits: AuditSchedule;
  /** Hashes of its files that failed an audit and can be audited again. Only an audit of the same file clears one. */
  failed: readonly string[] = [];
  /** Absent until a page of its list is stored. */
  slot: number | undefined;
  cursor: string | undefined;
  report: HolderReport | undefined;
  /** It is not a mirror, but has a collection of the same name. */
  isSameName: boolean;
  /** The heads of its list and of this archive's list in the last exchange. */
  head: string | undefined;
  toldHead: string | undefined;
  verification: Verification | undefined;
  /** When it is asked next, even if nothing changes. */
  dueMs = 0;
  /** It said that it does not have the collection. */
  isAbsent = false;
  /** It is no longer admitted, and has stopped showing its list. */
  isClosed = false;
  /** It said that it has an index-only mirror instead. */
  index: ListedIndex | undefined;
  #state: Exclude<HolderState, "untrusted" | "unadmitted" | "unproven" | "too-old"> = "reading";
  /** When it entered the state `reading`, or else when it last responded. */
  #sinceMs: number;
  #responsesWithoutList = 0;
  #unverified = { files: 0, sinceMs: 0 };
  #announcedHead: string | undefined;
  /** `verification` is newer than the response to a request that is under way. */
  #isVerificationNewer = false;

  constructor(peer: string, nowMs: number, stored?: StoredHolder) {
    this.peer = peer;
    this.slot = stored?.slot;
    this.cursor = stored?.cursor;
    this.report = stored?.report;
    this.isSameName = stored?.report?.isSameName ?? false;
    this.#sinceMs = nowMs;
    this.audits = new AuditSchedule(nowMs);
  }

  /** Its claims do not count, whatever it lists. */
  get isUnproven(): boolean {
    return this.failed.length >= COPY_LISTS.unprovenFiles;
  }

  /** @param files - how many it holds without having verified them */
  noteUnverified(files: number, nowMs: number): void {
    const before = this.#unverified;
    this.#unverified = { files, sinceMs: before.files === 0 || files < before.files ? nowMs : before.sinceMs };
  }

  /** After a restore, a holder verifies all its files again. They are replaced only if it makes no progress with that. */
  hasStoppedVerifying(nowMs: number): boolean {
    return this.#unverified.files > 0 && nowMs - this.#unverified.sinceMs >= GRACE_MS;
  }

  /** From then on it counts as unreachable, unless it responds. */
  get staleMs(): number {
    return this.#sinceMs + (this.#state === "reading" ? READING_MS : STALE_MS);
  }

  stateAt(nowMs: number): HolderState {
    if (this.#state !== "refused" && nowMs >= this.staleMs) return "unreachable";
    return this.#state === "current" && this.isUnproven ? "unproven" : this.#state;
  }

  /** Whether its last response is older than this. */
  isOlderThan(ageMs: number, nowMs: number): boolean {
    return nowMs - this.#sinceMs > ageMs;
  }

  /** It is asked at the longest interval, so it can be asked somewhat earlier, together with others. */
  get isSettled(): boolean {
    return this.head !== undefined || backoffMs(NO_LIST_RETRY, this.#responsesWithoutList) >= NO_LIST_RETRY.maxMs;
  }

  /** Call before each request, so that a change that is announced during it is not lost. */
  ask(ownHead: string, nowMs: number): void {
    this.dueMs = nowMs + COPY_LISTS.confirmationMs;
    this.toldHead = ownHead;
    this.#isVerificationNewer = false;
  }

  /** What is stored of its list does not count until the end of the list has been read. */
  beginReading(nowMs: number): void {
    if (this.#state !== "reading") this.#sinceMs = nowMs;
    this.#state = "reading";
  }

  /** Its list does not count until it responds again. */
  doubt(nowMs: number): void {
    if (this.#state === "current") this.beginReading(nowMs);
  }

  /** Its list has been read to the end. */
  confirm({ head, verification }: ListPage, nowMs: number): void {
    this.head = head;
    // A holder reports no verification after a restart.
    if (!this.#isVerificationNewer) this.verification = verification ?? interrupted(this.verification);
    this.#state = "current";
    this.#sinceMs = nowMs;
    this.#responsesWithoutList = 0;
  }

  /** It has sent the head of its list. Two archives that refuse each other must not keep prompting each other. */
  announced(head: string): void {
    if (head !== (this.head ?? this.#announcedHead)) this.dueMs = 0;
    this.#announcedHead = head;
  }

  /** @param run - its response; `undefined` if it cannot verify on request */
  requestedVerification(run: Verification | undefined, nowMs: number): void {
    this.verification = run ?? this.verification;
    this.dueMs = 0;
    this.audits.request(nowMs);
    this.#isVerificationNewer = true;
  }

  noList(status: "absent" | "pending", nowMs: number): void {
    this.isAbsent = status === "absent";
    this.head = undefined;
    this.beginReading(nowMs);
    this.#responsesWithoutList += 1;
    this.dueMs = Math.min(this.dueMs, nowMs + backoffMs(NO_LIST_RETRY, this.#responsesWithoutList));
  }

  fail(state: "unreachable" | "refused"): void {
    this.#state = state;
    this.dueMs = 0;
  }
}
