/** Signs this archive's status and log entries of one campaign, and renews its lease. */
import { isDeepStrictEqual } from "node:util";
import type { NodeIdentity } from "../../../../federation/identity/node-identity.ts";
import type { WriteFence } from "../../../../platform/lifecycle/write-fence.ts";
import { Semaphore } from "../../../../platform/limits/semaphore.ts";
import { background, type Timer } from "../../../../platform/scheduling/background.ts";
import { keyed, type ReportHeader, signBatch, signStatus } from "../../../../protocol/campaign-report-signatures.ts";
import type { LogEntry, MemberStatus } from "../../../../protocol/campaign-reports.ts";
import { isAhead, nextVersion } from "../../../../protocol/signed-versions.ts";
import { CampaignError } from "../errors.ts";
import type { CampaignLogs } from "./campaign-logs.ts";
import { type CampaignStatuses, renewalMs } from "./campaign-statuses.ts";
import { batchesOf, fittedStatus } from "./report-sizes.ts";

export interface OwnParts {
  readonly keys: () => Pick<ReturnType<NodeIdentity["keys"]>, "nodeId" | "delegation" | "serviceKey">;
  readonly campaign: () => Pick<ReportHeader, "owner" | "campaign" | "id">;
  readonly fence?: WriteFence;
  readonly leaseMs: () => number;
  readonly logs: CampaignLogs;
  readonly statuses: CampaignStatuses;
  /** Called when the versions have gone back. The others may have a later status, which this archive must outbid. */
  readonly rewound: () => void;
  readonly failed: (error: unknown) => void;
}

/** The least time between two statuses: after any change, and after a change of only the numbers of claims. */
const CHANGE_MS = 100;
const PROGRESS_MS = 1_000;

const withoutNumbers = (status: MemberStatus) => ({ ...status, claims: status.claims.map(({ site }) => site) });

export class OwnReports {
  readonly #parts: OwnParts;
  /** A status is signed only after the entries that were appended before it are stored. */
  readonly #order = new Semaphore();
  #status: MemberStatus | undefined;
  #signedAt = Number.NEGATIVE_INFINITY;
  #due: { readonly at: number; readonly timer: Timer } | undefined;
  #claims = { version: 0, at: Number.NEGATIVE_INFINITY };
  #isStopped = false;

  constructor(parts: OwnParts) {
    this.#parts = parts;
  }

  /** `undefined` until one is published after the start. */
  get status(): MemberStatus | undefined {
    return this.#status;
  }

  /** The first version that has all claims, which is infinite until it is signed, and its monotonic time. */
  get claims(): { readonly version: number; readonly at: number } {
    return this.#claims;
  }

  /** @returns whether it differs from the last one */
  publish(status: MemberStatus): boolean {
    const before = this.#status;
    if (isDeepStrictEqual(status, before)) return false;
    this.#status = status;
    const claimed = new Set(before?.run === status.run ? before?.claims.map(({ site }) => site) : []);
    if (status.claims.some(({ site }) => !claimed.has(site)))
      this.#claims = { version: Number.POSITIVE_INFINITY, at: performance.now() };
    const isProgress = before !== undefined && isDeepStrictEqual(withoutNumbers(before), withoutNumbers(status));
    this.#signWithin(isProgress ? PROGRESS_MS : CHANGE_MS);
    return true;
  }

  /** Signs the status again soon: leases have become shorter, or the others have one from before a restore. */
  renew(): void {
    this.#signWithin(CHANGE_MS);
  }

  async append(run: number, entries: readonly LogEntry[]): Promise<void> {
    const { logs, keys, fence } = this.#parts;
    const batches = batchesOf(entries);
    if (fence?.mayWrite() === false) await fence.whenWritable();
    using _ordered = await this.#order.acquire();
    await this.#signLogsAgain();
    for (const some of batches) {
      const name = { member: keys().nodeId, run };
      const log = logs.get(name);
      const header = this.#header(log?.versionAt(log.length - 1));
      const batch = keyed(signBatch({ ...header, run, entries: some }, keys().serviceKey));
      if ((await logs.add(name, [batch])) > 0 || !logs.isKept(run)) continue;
      const reason = `this archive cannot report more results, because ${logs.refusalOf(name)}`;
      throw new CampaignError("CAMPAIGN_INVALID", { reason });
    }
  }

  /** Signs a change that is still waiting. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#due?.timer.cancel();
    const signed = this.#parts.statuses.of(this.#parts.keys().nodeId)?.signed.report.status;
    if (!isDeepStrictEqual(signed, this.#status)) await this.#sign();
    (await this.#order.acquire()).release();
  }

  #signWithin(sinceLastMs: number): void {
    const at = this.#signedAt + sinceLastMs;
    if (this.#isStopped || (this.#due !== undefined && this.#due.at <= at)) return;
    this.#due?.timer.cancel();
    const sign = () => void this.#sign().catch(this.#parts.failed);
    this.#due = { at, timer: background.after(Math.max(0, at - performance.now()), sign, { ref: false }) };
  }

  async #sign(): Promise<void> {
    const { statuses, keys, leaseMs } = this.#parts;
    const [status, claims] = [this.#status, this.#claims];
    this.#due = undefined;
    if (status === undefined) return;
    this.#signedAt = performance.now();
    if (this.#parts.fence?.mayWrite() === false) return this.#signWithin(PROGRESS_MS);
    this.#signWithin(renewalMs(leaseMs()));
    using _ordered = await this.#order.acquire();
    await this.#signLogsAgain();
    const lastVersion = statuses.of(keys().nodeId)?.version ?? 0;
    const header = this.#header(lastVersion);
    if (header.version < lastVersion) this.#parts.rewound();
    statuses.add(keyed(signStatus({ ...header, status: fittedStatus(status) }, keys().serviceKey)));
    if (claims === this.#claims && claims.version > header.version)
      this.#claims = { version: header.version, at: claims.at };
  }

  /** Nobody accepts the batches that were signed while the clock was far ahead, so they get present versions. */
  async #signLogsAgain(): Promise<void> {
    const { logs, keys } = this.#parts;
    for (const run of logs.runs()) {
      const name = { member: keys().nodeId, run };
      const log = logs.get(name);
      if (log === undefined) continue;
      let keep = log.length;
      while (keep > 0 && isAhead(log.versionAt(keep - 1) ?? 0, Date.now())) keep -= 1;
      if (keep === log.length) continue;
      const header = this.#header(log.versionAt(keep - 1));
      await logs.replace(name, log.keys(keep), ({ report: { entries } }, at) =>
        keyed(signBatch({ ...header, version: header.version + at, run, entries }, keys().serviceKey)),
      );
    }
  }

  #header(lastVersion = 0): ReportHeader {
    const version = nextVersion([lastVersion], Date.now());
    const { nodeId: member, delegation } = this.#parts.keys();
    return { ...this.#parts.campaign(), member, version, delegation };
  }
}
