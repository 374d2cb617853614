/** Stores the reports of campaigns in the journal, so that backups and read replicas have them with the files. */
import { hash } from "node:crypto";
import Type from "typebox";
import type { Edit, EditService, NewEdit } from "../../../../archive/edits/edits.ts";
import type { Delegation } from "../../../../contract/identity/delegation.ts";
import { lazyValidator } from "../../../../platform/lazy-validator.ts";
import {
  keyed,
  type ReportKey,
  type SignedBatch,
  SignedBatchSchema,
  type SignedStatus,
  SignedStatusSchema,
} from "../../../../protocol/campaign-report-signatures.ts";
import type { Batch } from "./batch-log.ts";

/** Keys: `OWNER/CAMPAIGN/ID`, and below it `/delegation/HASH`, `/log/RUN/HASH` and `/status/MEMBER`. */
const KIND = "campaign-report";
/** A batch can have 224 KiB. */
const PAGE = 64;

export type ReportEdits = Pick<EditService, "write" | "get" | "list">;

export const isSignedBatch = lazyValidator(SignedBatchSchema);
export const isSignedStatus = lazyValidator(SignedStatusSchema);
/** A delegation would be a third of a typical batch, so it is stored once. */
const isStoredBatch = lazyValidator(Type.Object({ report: Type.Object({ delegation: Type.String() }) }));

const batchKey = (run: number, key: ReportKey): string => `log/${run}/${key.hash}`;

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

  /**
   * What cannot be read is left out, and fetched from the other members again.
   *
   * @param take - gets the batches, run by run
   */
  async load(take: (batch: Batch) => void): Promise<readonly SignedStatus[]> {
    const statuses: SignedStatus[] = [];
    for await (const page of this.#pages("")) {
      for (const { key, value } of page) {
        const [part, name = ""] = key.slice(this.#prefix.length).split("/");
        if (part === "delegation") this.#delegations.set(name, value);
        else if (part === "log") this.#loadBatch(key, value, take);
        else if (isSignedStatus(value)) statuses.push(value);
      }
    }
    return statuses;
  }

  /** @returns `undefined` if one is no longer stored */
  async batches(run: number, keys: readonly ReportKey[]): Promise<SignedBatch[] | undefined> {
    const edits = await Promise.all(keys.map((key) => this.#edits.get(KIND, this.#prefix + batchKey(run, key))));
    const batches = edits.flatMap((edit) => this.#batchIn(edit?.value) ?? []);
    return batches.length === keys.length ? batches : undefined;
  }

  async saveBatches(batches: readonly Batch[]): Promise<void> {
    const unknown = new Map<string, Delegation>();
    const edits = batches.map((batch) => {
      const { report, sig } = batch.signed;
      const name = hash("sha256", JSON.stringify(report.delegation));
      if (!this.#delegations.has(name)) unknown.set(name, report.delegation);
      return this.#edit(batchKey(report.run, batch), { report: { ...report, delegation: name }, sig });
    });
    await this.#edits.write(
      ...Array.from(unknown, ([name, delegation]) => this.#edit(`delegation/${name}`, delegation)),
      ...edits,
    );
    for (const [name, delegation] of unknown) this.#delegations.set(name, delegation);
  }

  saveStatus(signed: SignedStatus): Promise<void> {
    return this.#edits.write(this.#edit(`status/${signed.report.member}`, signed));
  }

  async deleteBatches(run: number, keys: readonly ReportKey[]): Promise<void> {
    const edits = keys.map((key) => this.#edit(batchKey(run, key), null));
    for (let at = 0; at < edits.length; at += PAGE) await this.#edits.write(...edits.slice(at, at + PAGE));
  }

  deleteRun(run: number): Promise<void> {
    return this.#delete(`log/${run}/`);
  }

  deleteAll(): Promise<void> {
    this.#delegations.clear();
    return this.#delete("");
  }

  /** One that is not stored under its hash could not be passed on. */
  #loadBatch(key: string, value: unknown, take: (batch: Batch) => void): void {
    const signed = this.#batchIn(value);
    const batch = signed && keyed(signed);
    if (batch !== undefined && key === this.#prefix + batchKey(batch.signed.report.run, batch)) take(batch);
  }

  #batchIn(value: unknown): SignedBatch | undefined {
    if (!isStoredBatch(value)) return undefined;
    const delegation = this.#delegations.get(value.report.delegation);
    const signed: unknown = { ...value, report: { ...value.report, delegation } };
    return isSignedBatch(signed) ? signed : undefined;
  }

  async #delete(below: string): Promise<void> {
    for await (const page of this.#pages(below))
      await this.#edits.write(...page.map(({ key }) => this.#edit(key.slice(this.#prefix.length), null)));
  }

  async *#pages(below: string): AsyncGenerator<readonly Edit[]> {
    for (let after: string | undefined; ;) {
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
