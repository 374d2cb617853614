/** Stores the reports of campaigns in the journal, so that backups and read replicas have them with the files. */
import { hash } from "node:crypto";
import Type from "typebox";
import type { Edit, EditService, NewEdit } from "../../../archive/edits/edits.ts";
import type { Delegation } from "../../../contract/delegation.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import {
  keyed,
  SignedBatchSchema,
  type SignedStatus,
  SignedStatusSchema,
} from "../../../protocol/campaign-report-signatures.ts";
import type { Batch } from "./batch-log.ts";

/** Keys: `OWNER/CAMPAIGN/ID`, and below it `/delegation/HASH`, `/log/RUN/HASH` and `/status/MEMBER`. */
const KIND = "campaign-report";
const PAGE = 256;

export type ReportEdits = Pick<EditService, "write" | "list">;

export const isSignedBatch = lazyValidator(SignedBatchSchema);
export const isSignedStatus = lazyValidator(SignedStatusSchema);
/** A delegation would be a third of a typical batch, so it is stored once. */
const isStoredBatch = lazyValidator(Type.Object({ report: Type.Object({ delegation: Type.String() }) }));

/** The reports of one campaign. Callers must not change them concurrently. */
export class ReportStore {
  readonly #edits: ReportEdits;
  readonly #prefix: string;
  readonly #delegations = new Map<string, unknown>();

  /** @param key - `OWNER/CAMPAIGN/ID` */
  constructor(edits: ReportEdits, key: string) {
    this.#edits = edits;
    this.#prefix = `${key}/`;
  }

  /** What cannot be read is left out, and fetched from the other members again. */
  async load(): Promise<{ readonly batches: readonly Batch[]; readonly statuses: readonly SignedStatus[] }> {
    const batches: Batch[] = [];
    const statuses: SignedStatus[] = [];
    for await (const page of this.#pages("")) {
      for (const { key, value } of page) {
        const [part, name = ""] = key.slice(this.#prefix.length).split("/");
        if (part === "delegation") this.#delegations.set(name, value);
        else if (part === "log") batches.push(...this.#batchIn(value));
        else if (isSignedStatus(value)) statuses.push(value);
      }
    }
    return { batches, statuses };
  }

  /** @returns the same batches, which now share their delegations in memory too */
  async saveBatches(batches: readonly Batch[]): Promise<readonly Batch[]> {
    const unknown = new Map<string, Delegation>();
    const named = batches.map((batch) => {
      const { delegation } = batch.signed.report;
      const name = hash("sha256", JSON.stringify(delegation));
      if (!this.#delegations.has(name)) unknown.set(name, delegation);
      return { batch, name };
    });
    await this.#edits.write(
      ...Array.from(unknown, ([name, delegation]) => this.#edit(`delegation/${name}`, delegation)),
      ...named.map(({ batch: { signed, hash: batchHash }, name }) =>
        this.#edit(`log/${signed.report.run}/${batchHash}`, {
          report: { ...signed.report, delegation: name },
          sig: signed.sig,
        }),
      ),
    );
    for (const [name, delegation] of unknown) this.#delegations.set(name, delegation);
    return named.map(({ batch, name }) => {
      const report = { ...batch.signed.report, delegation: this.#delegations.get(name) as Delegation };
      return { ...batch, signed: { report, sig: batch.signed.sig } };
    });
  }

  saveStatus(signed: SignedStatus): Promise<void> {
    return this.#edits.write(this.#edit(`status/${signed.report.member}`, signed));
  }

  async deleteBatches(batches: readonly Batch[]): Promise<void> {
    const edits = batches.map(({ signed, hash: batchHash }) =>
      this.#edit(`log/${signed.report.run}/${batchHash}`, null),
    );
    for (let at = 0; at < edits.length; at += PAGE) await this.#edits.write(...edits.slice(at, at + PAGE));
  }

  deleteRun(run: number): Promise<void> {
    return this.#delete(`log/${run}/`);
  }

  deleteAll(): Promise<void> {
    this.#delegations.clear();
    return this.#delete("");
  }

  #batchIn(value: unknown): readonly Batch[] {
    if (!isStoredBatch(value)) return [];
    const delegation = this.#delegations.get(value.report.delegation);
    const signed: unknown = { ...value, report: { ...value.report, delegation } };
    return isSignedBatch(signed) ? [keyed(signed)] : [];
  }

  async #delete(below: string): Promise<void> {
    for await (const page of this.#pages(below))
      await this.#edits.write(...page.map(({ key }) => this.#edit(key.slice(this.#prefix.length), null)));
  }

  async *#pages(below: string): AsyncGenerator<readonly Edit[]> {
    for (let after: string | undefined; ; ) {
      const page = await this.#edits.list({ kind: KIND, prefix: this.#prefix + below, after, limit: PAGE });
      if (page.length > 0) yield page;
      if (page.length < PAGE) return;
      after = page.at(-1)?.key;
    }
  }

  #edit(below: string, value: unknown): NewEdit {
    return { kind: KIND, key: this.#prefix + below, value, collection: "", author: "" };
  }
}

/** The keys of the campaigns that have stored reports. */
export async function storedReportKeys(edits: ReportEdits): Promise<readonly string[]> {
  const keys: string[] = [];
  for (let after: string | undefined; ; after = `${keys.at(-1)}/~`) {
    const [next] = await edits.list({ kind: KIND, after, limit: 1 });
    if (next === undefined) return keys;
    keys.push(next.key.split("/", 3).join("/"));
  }
}
