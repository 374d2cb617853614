/** The latest status of each member of one campaign, and its lease. Clocks of different nodes are never compared. */

import { background, type Timer } from "../../../../platform/scheduling/background.ts";
import { backoffMs } from "../../../../platform/scheduling/backoff.ts";
import {
  compareReports,
  type Keyed,
  keyed,
  type SignedStatus,
} from "../../../../protocol/campaign-report-signatures.ts";
import { isAhead } from "../../../../protocol/signed-versions.ts";
import type { HeardStatus } from "../progress/reports.ts";
import type { ReportStore } from "./report-store.ts";

/** Several requests in a row have yielded no reports. */
export interface Outage {
  /** When that was noticed. Monotonic. */
  readonly at: number;
  /** An earlier request has succeeded. */
  readonly wasReached: boolean;
}

export type Status = Keyed<SignedStatus>;

interface StatusesParts {
  readonly store: Pick<ReportStore, "saveStatus">;
  readonly current: (nodeId: string) => string;
  readonly movesSince: (nodeId: string) => number;
  readonly leaseMs: () => number;
  /** @returns the revision of the change */
  readonly changed: () => number;
  readonly expired: () => void;
  readonly failed: (error: unknown) => void;
}

interface Known {
  readonly status: Status;
  readonly revision: number;
  /** Monotonic. */
  readonly leasedAt: number;
  readonly heardMs?: number;
}

interface Saving {
  /** Of the stored status. */
  terms: string;
  writes: number;
  timer?: Timer | undefined;
}

/** A member whose status changes all the time must not fill the journal. The first few changes are stored at once. */
const SAVING = { firstMs: 1, maxMs: 600_000 } as const;

const RENEWALS_PER_LEASE = 4;
const MAX_RENEWAL_MS = 600_000;
/** A busy member can be this late. */
const MIN_OVERDUE_MS = 30_000;

/** How often a member signs its status again. */
export const renewalMs = (leaseMs: number): number => Math.min(MAX_RENEWAL_MS, leaseMs / RENEWALS_PER_LEASE);

/** Claims and renewals are not worth a write: they are outdated after a restart. */
function termsOf({ report: { status } }: SignedStatus): string {
  const hasQuota = status.quota_left !== undefined;
  return [status.version, status.approved, status.capacity, status.browser, status.state, status.run, hasQuota].join();
}

export class CampaignStatuses {
  readonly #parts: StatusesParts;
  /** Both by signer. */
  readonly #known = new Map<string, Known>();
  readonly #saving = new Map<string, Saving>();
  #writes: Promise<void> = Promise.resolve();
  #expiry: Timer | undefined;

  constructor(parts: StatusesParts) {
    this.#parts = parts;
  }

  restore(statuses: readonly SignedStatus[]): void {
    for (const signed of statuses) {
      this.#set(keyed(signed), {});
      this.#saving.set(signed.report.member, { terms: termsOf(signed), writes: 0 });
    }
  }

  hasSigner(signer: string): boolean {
    return this.#known.has(signer);
  }

  isNewer(status: Status): boolean {
    const known = this.#known.get(status.signed.report.member);
    return known === undefined || isAhead(known.status.version, Date.now()) || compareReports(status, known.status) > 0;
  }

  /** @param status - verified */
  add(status: Status): void {
    if (!this.isNewer(status)) return;
    const { member } = status.signed.report;
    // The first status that arrives may be of a member that stopped long ago.
    this.#set(status, this.#known.has(member) ? { heardMs: Date.now() } : heardAtMost(status));
    const saving = this.#saving.get(member) ?? { terms: "", writes: 0 };
    this.#saving.set(member, saving);
    if (saving.terms === termsOf(status.signed)) return;
    saving.timer ??= background.after(backoffMs(SAVING, saving.writes), () => this.#save(member), { ref: false });
  }

  /** @param after - only a status that has arrived after this revision */
  of(member: string, after = -1): Status | undefined {
    const known = this.#of(member);
    return known !== undefined && known.revision > after ? known.status : undefined;
  }

  /** @param outage - of the requests to this member. Its status may still arrive through others. */
  heard(member: string, outage?: Outage): HeardStatus | undefined {
    const known = this.#of(member);
    if (known === undefined) return undefined;
    const { status, heardMs } = known;
    const isLive = this.#leaseLeft(known) > 0;
    // Members that have never reached each other may both be running.
    const isLost =
      outage !== undefined && (heardMs === undefined || (outage.wasReached && known.leasedAt <= outage.at));
    const isSilent = isLost || this.#untilOverdue(known) <= 0;
    return { status: status.signed.report.status, isLive, isSilent, ...(heardMs !== undefined && { heardMs }) };
  }

  /** Call it when the length of leases may have changed. */
  watchLeases(): void {
    this.#expiry?.cancel();
    const left = [...this.#known.values()]
      .flatMap((known) => [this.#leaseLeft(known), this.#untilOverdue(known)])
      .filter((ms) => ms > 0);
    if (left.length === 0) return;
    const expire = (): void => {
      this.watchLeases();
      this.#parts.expired();
    };
    this.#expiry = background.after(Math.min(...left) + 1, expire, { ref: false });
  }

  /** Stores what is waiting for that. */
  async stop(): Promise<void> {
    this.#expiry?.cancel();
    for (const member of this.#saving.keys()) this.#save(member);
    await this.#writes;
  }

  /** What a member signs with a later identity replaces whatever an earlier one has signed. */
  #of(member: string): Known | undefined {
    const { current, movesSince } = this.#parts;
    const former = () =>
      [...this.#known]
        .flatMap(([signer, known]) => (current(signer) === member ? { known, moves: movesSince(signer) } : []))
        .sort((one, other) => other.moves - one.moves || compareReports(one.known.status, other.known.status));
    return this.#known.get(member) ?? former().at(-1)?.known;
  }

  #set(status: Status, heard: Pick<Known, "heardMs">): void {
    const known = { status, leasedAt: performance.now(), ...heard, revision: this.#parts.changed() };
    this.#known.set(status.signed.report.member, known);
    this.watchLeases();
  }

  #leaseLeft({ leasedAt }: Known): number {
    return leasedAt + this.#parts.leaseMs() - performance.now();
  }

  /** Until it has missed two renewals. */
  #untilOverdue({ leasedAt }: Known): number {
    return leasedAt + Math.max(MIN_OVERDUE_MS, 2 * renewalMs(this.#parts.leaseMs())) - performance.now();
  }

  #save(member: string): void {
    const [saving, signed] = [this.#saving.get(member), this.#known.get(member)?.status.signed];
    if (saving === undefined || signed === undefined) return;
    saving.timer?.cancel();
    saving.timer = undefined;
    if (saving.terms === termsOf(signed)) return;
    saving.terms = termsOf(signed);
    saving.writes += 1;
    const failed = (error: unknown): void => {
      saving.terms = "";
      this.#parts.failed(error);
    };
    this.#writes = this.#writes.then(() => this.#parts.store.saveStatus(signed)).catch(failed);
  }
}

/** Only for display. */
const heardAtMost = ({ version }: Status) => ({ heardMs: Math.min(version, Date.now()) });
