/** Keeps track of whether this process can search OpenSearch, by periodic probes and by the failures of searches. */
import { Confirmation } from "./confirmation.ts";
import { type Fault, faultOf, OpenSearchError } from "./errors.ts";
import type { Probe } from "./probe.ts";
import type { WithdrawnFiles } from "./withdrawn-files.ts";

/**
 * After a failed search, even if the cheaper probe succeeds: how long searches avoid OpenSearch, and how long the fault is
 * reported. The report lasts until the next failure of an overloaded cluster, so that the alert can fire.
 */
const SEARCH_FAULT_MS = { avoided: 10_000, reported: 180_000 } as const;

export class Availability {
  readonly #probe: Probe;
  readonly #owner: () => string;
  readonly #withdrawn: WithdrawnFiles;
  readonly #confirmation = new Confirmation(() => performance.now());
  /** Whether searches are pointed to an index of this archive. Unchanged while OpenSearch does not respond. */
  isPublished = false;
  #probeError: OpenSearchError | undefined;
  #searchFault: { readonly fault: Fault; readonly atMs: number } | undefined;
  #running: Promise<void> | undefined;

  /** @param owner - node id of the archive */
  constructor(probe: Probe, owner: () => string, withdrawn: WithdrawnFiles) {
    this.#probe = probe;
    this.#owner = owner;
    this.#withdrawn = withdrawn;
  }

  /** Whether the primary considers the published index current. */
  get isConfirmed(): boolean {
    return this.isPublished && this.#confirmation.isValid;
  }

  /** Whether the primary has said that the published index is not current. */
  get isUnmarked(): boolean {
    return this.#confirmation.isUnmarked;
  }

  /** For the status. */
  get fault(): Fault | undefined {
    return this.#faultWithin(SEARCH_FAULT_MS.reported);
  }

  /** Whether searches should avoid OpenSearch now. */
  get isFailing(): boolean {
    return this.#faultWithin(SEARCH_FAULT_MS.avoided) !== undefined;
  }

  /** A missing index is not a fault: it is missing during every migration. */
  #faultWithin(ms: number): Fault | undefined {
    if (this.#probeError !== undefined && this.#probeError.code !== "INDEX_MISSING") return faultOf(this.#probeError);
    const last = this.#searchFault;
    return last !== undefined && performance.now() - last.atMs < ms ? last.fault : undefined;
  }

  /** Callers share a probe that is running. */
  check(): Promise<void> {
    this.#running ??= this.#check().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** @throws {OpenSearchError} unless the index is known to belong to this archive */
  async ensurePublished(): Promise<void> {
    if (!this.isPublished) await this.check();
    if (!this.isPublished) throw this.#probeError ?? new OpenSearchError("INDEX_MISSING", { reason: "no alias" });
  }

  searchFailed(error: OpenSearchError): void {
    if (error === this.#probeError) return;
    if (error.code === "INDEX_MISSING") this.isPublished = false;
    else this.#searchFault = { fault: faultOf(error), atMs: performance.now() };
  }

  async #check(): Promise<void> {
    try {
      const { mark } = await this.#probe.checkOwner(this.#owner());
      this.#confirmation.observe(mark);
      this.isPublished = true;
      await this.#probe.checkShards();
      await this.#withdrawn.forgetRemoved((hashes) => this.#probe.collectionsOf(hashes));
      this.#probeError = undefined;
    } catch (error) {
      if (!(error instanceof OpenSearchError)) throw error;
      if (error.code === "INDEX_MISSING" || error.code === "CONFLICT") this.isPublished = false;
      this.#probeError = error;
    }
  }
}
