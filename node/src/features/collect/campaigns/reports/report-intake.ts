/** Fetches from one member what this archive lacks of a campaign's reports, and verifies it. */

import type { PresentNodeId } from "../../../../contract/identity/present-id.ts";
import { anySignal } from "../../../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../../../platform/limits/semaphore.ts";
import { countOf, type LogHead, type Summary, tagOf } from "../../../../protocol/campaign-report-messages.ts";
import {
  batchFlaw,
  type Keyed,
  keyed,
  type ReportHeader,
  type SignedBatch,
  type SignedStatus,
  statusFlaw,
} from "../../../../protocol/campaign-report-signatures.ts";
import { REPORT_LIMITS } from "../../../../protocol/campaign-reports.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { Batch } from "./batch-log.ts";
import type { CampaignLogs } from "./campaign-logs.ts";
import type { CampaignStatuses } from "./campaign-statuses.ts";
import type { ReportCalls } from "./report-calls.ts";
import { isSignedBatch, isSignedStatus } from "./report-store.ts";

export interface IntakeParts {
  readonly held: () => HeldCampaign;
  readonly current: (nodeId: string) => string;
  readonly nodeId: () => PresentNodeId;
  readonly calls: Pick<ReportCalls, "summary" | "page">;
  readonly logs: CampaignLogs;
  readonly statuses: CampaignStatuses;
  /** Called after batches were stored. @param isFirst - they are the first of their signer */
  readonly progressed: (isFirst: boolean) => void;
  /** Called when a peer has a later status of this archive than it has itself. */
  readonly outdated: () => void;
  readonly rejected: (peer: string, reason: string) => void;
  /** Called when a log has no room for batches that a peer offers, once for each author. */
  readonly refused: (refusal: { readonly campaign: string; readonly member: string; readonly reason: string }) => void;
}

/** How long a page that another peer is sending is awaited, instead of fetching it twice. */
const TURN_MS = 1_000;

export const campaignOf = ({ ref, definition }: HeldCampaign) => ({ ...ref, id: definition.id });

export class ReportIntake {
  readonly #parts: IntakeParts;
  readonly #turns = new Semaphore();
  /** The signers whose refusal was reported. */
  readonly #refused = new Set<string>();

  constructor(parts: IntakeParts) {
    this.#parts = parts;
  }

  /**
   * @param since - the `state` of the last result from this peer
   * @returns `undefined` if the peer has no such campaign for this archive
   */
  async pull(peer: string, since: string | undefined, signal: AbortSignal): Promise<Summary | undefined> {
    const { calls, statuses, held } = this.#parts;
    const have = held()
      .members.flatMap((member) => statuses.of(member) ?? [])
      .map(tagOf)
      .join(".");
    const query = { ...campaignOf(held()), ...(since !== undefined && { since }), ...(have !== "" && { have }) };
    const summary = await calls.summary(peer, query, signal);
    if (summary === undefined) return undefined;
    // Logs first, so that a site whose claim has ended is never seen without its result.
    for (const head of summary.logs) await this.#pullLog(peer, head, signal);
    signal.throwIfAborted();
    for (const status of summary.statuses) {
      const flaw = this.#takeStatus(status);
      if (flaw !== undefined) this.#parts.rejected(peer, `a status is invalid, because ${flaw}`);
    }
    return summary;
  }

  async #pullLog(peer: string, head: LogHead, signal: AbortSignal): Promise<void> {
    const { logs, calls, held } = this.#parts;
    const { member, run } = head;
    const isWanted = () => logs.get(head)?.startsWith(head.mark) !== true && this.#hasRoom(head);
    if (!this.#acceptsLogOf(member, peer)) return;
    for (let reached: string[] = [], left = countOf(head.mark); left > 0 && isWanted();) {
      const turn = anySignal([signal, AbortSignal.timeout(TURN_MS)]);
      using _turn = await this.#turns.acquire(`${member} ${run}`, turn).catch(() => undefined);
      if (!isWanted()) return;
      const marks = [...reached, ...(logs.get(head)?.marks() ?? [])].join(".");
      const query = { ...campaignOf(held()), member, run, ...(marks !== "" && { marks }) };
      const page = await calls.page(peer, query, signal);
      if (page === undefined || !(await this.#takeBatches(peer, head, page.batches, signal))) return;
      reached = [page.mark];
      left = Math.min(left - page.batches.length, countOf(head.mark) - countOf(page.mark));
    }
  }

  #hasRoom(head: LogHead): boolean {
    const { logs, held, refused } = this.#parts;
    const { member, run } = head;
    if (!logs.isKept(run)) return false;
    const reason = logs.refusalOf(head);
    if (reason === undefined) return true;
    if (this.#refused.has(member) || this.#refused.size >= REPORT_LIMITS.signers) return false;
    this.#refused.add(member);
    refused({ campaign: held().name, member, reason });
    return false;
  }

  /** @returns whether there were some, and all were valid */
  async #takeBatches(peer: string, head: LogHead, sent: readonly unknown[], signal: AbortSignal): Promise<boolean> {
    const { logs, progressed, rejected } = this.#parts;
    const { checked, flaw } = this.#verified(head, sent);
    signal.throwIfAborted();
    const isFirst = !logs.hasSigner(head.member);
    if ((await logs.add(head, checked)) > 0) progressed(isFirst);
    if (flaw !== undefined) rejected(peer, `a batch is invalid, because ${flaw}`);
    return flaw === undefined && sent.length > 0;
  }

  /** The unknown batches before the first invalid one. */
  #verified(head: LogHead, sent: readonly unknown[]): { readonly checked: readonly Batch[]; readonly flaw?: string } {
    const checked: Batch[] = [];
    for (const value of sent) {
      const batch = isSignedBatch(value) ? keyedIfPossible(value) : undefined;
      if (batch === undefined) return { checked, flaw: "it is malformed" };
      if (this.#parts.logs.get(head)?.has(batch) === true) continue;
      const flaw = this.#batchFlaw(batch.signed, head);
      if (flaw !== undefined) return { checked, flaw };
      checked.push(batch);
    }
    return { checked };
  }

  #batchFlaw(signed: SignedBatch, { member, run }: LogHead): string | undefined {
    const { report } = signed;
    if (report.member !== member || report.run !== run) return "it belongs to another log";
    return this.#campaignFlaw(report) ?? batchFlaw(signed, Date.now());
  }

  /** @returns why it is invalid */
  #takeStatus(value: unknown): string | undefined {
    const { statuses, held, current, nodeId, outdated } = this.#parts;
    const status = isSignedStatus(value) ? keyedIfPossible(value) : undefined;
    if (status === undefined) return "it is malformed";
    const { report } = status.signed;
    if (!held().members.includes(current(report.member)) || !statuses.isNewer(status)) return undefined;
    const flaw = this.#campaignFlaw(report) ?? statusFlaw(status.signed, Date.now());
    if (flaw !== undefined) return flaw;
    statuses.add(status);
    if (report.member === nodeId()) outdated();
    return undefined;
  }

  #campaignFlaw({ owner, campaign, id }: ReportHeader): string | undefined {
    const own = campaignOf(this.#parts.held());
    const isSame = this.#parts.current(owner) === own.owner && campaign === own.campaign && id === own.id;
    return isSame ? undefined : "it belongs to another campaign";
  }

  /** A definition does not name former members. They are those that this archive knew, or whose logs the owner has. */
  #acceptsLogOf(signer: string, peer: string): boolean {
    const { held, current, logs, statuses } = this.#parts;
    const { members, definition, ref } = held();
    const present = current(signer);
    if (members.includes(present)) return true;
    const isBlocked = definition.invited.some(({ node_id }) => current(node_id) === present);
    return !isBlocked && (peer === ref.owner || logs.hasSigner(signer) || statuses.hasSigner(signer));
  }
}

/** Members beside `report` and `sig` are not signed, so they are dropped. */
function keyedIfPossible<Signed extends SignedBatch | SignedStatus>({
  report,
  sig,
}: Signed): Keyed<Signed> | undefined {
  try {
    return keyed({ report, sig } as Signed);
  } catch {
    return undefined;
  }
}
