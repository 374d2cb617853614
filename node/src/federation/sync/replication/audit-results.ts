/** Evaluates the audit results of each peer, and stores them in memory and on disk. */

import Type from "typebox";
import Value from "typebox/value";
import { DAY_MS } from "../../../contract/time-units.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { AUDIT, type AuditFindings, AuditFindingsSchema } from "../../../protocol/audit.ts";

/** `late`: the same challenge timed out twice. */
export type Verdict = "passed" | "wrong" | "late";

const VETTED = { days: 21, passed: 100 };

export const NO_FINDINGS: AuditFindings = { passed: 0, faults: [] };

export function withVerdict(
  { passed, since, faults }: AuditFindings,
  { verdict, hash, nowMs }: { readonly verdict: Verdict; readonly hash: string; readonly nowMs: number },
): AuditFindings {
  if (verdict === "passed") return { passed: passed + 1, since: since ?? nowMs, faults };
  return { passed: 0, faults: [...faults, { hash, at: nowMs, outcome: verdict }].slice(-AUDIT.toldFaults) };
}

/** Whether the peer returned a wrong digest within the last day. */
function wasWrong({ faults }: AuditFindings, nowMs: number): boolean {
  return faults.some(({ outcome, at }) => outcome === "wrong" && nowMs - at < DAY_MS);
}

/**
 * The copies of an untrusted peer count, beyond `minCopies` only, after three weeks and 100 audits without a fault, so
 * that reputation costs more than generating a new key.
 */
export function isVetted({ passed, since }: AuditFindings, nowMs: number): boolean {
  return passed >= VETTED.passed && since !== undefined && nowMs - since >= VETTED.days * DAY_MS;
}

const FileSchema = Type.Record(Type.String(), AuditFindingsSchema);

export class AuditResults {
  readonly #file: string;
  readonly #nowMs: () => number;
  #known = new Map<string, AuditFindings>();

  /** @param nowMs - epoch milliseconds */
  constructor(file: string, nowMs: () => number) {
    this.#file = file;
    this.#nowMs = nowMs;
  }

  /** An invalid file is treated as empty, so the audit history starts over. */
  async load(): Promise<void> {
    const text = await readIfExists(this.#file);
    if (text === undefined) return;
    try {
      const value: unknown = JSON.parse(text);
      if (Value.Check(FileSchema, value)) this.#known = new Map(Object.entries(value));
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
    }
  }

  of(nodeId: string): AuditFindings {
    return this.#known.get(nodeId) ?? NO_FINDINGS;
  }

  isVetted(nodeId: string): boolean {
    return isVetted(this.of(nodeId), this.#nowMs());
  }

  wasWrong(nodeId: string): boolean {
    return wasWrong(this.of(nodeId), this.#nowMs());
  }

  /** @param peers - the current peers; the results of all others are deleted */
  async note(nodeId: string, verdict: Verdict, hash: string, peers: readonly string[]): Promise<void> {
    this.#known.set(nodeId, withVerdict(this.of(nodeId), { verdict, hash, nowMs: this.#nowMs() }));
    for (const known of this.#known.keys()) if (!peers.includes(known)) this.#known.delete(known);
    await writeDurably(this.#file, `${JSON.stringify(Object.fromEntries(this.#known))}\n`);
  }
}
