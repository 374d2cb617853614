/** Starts, lists and cancels copies from other archives, and continues them after a restart. */
import { randomBytes } from "node:crypto";
import { messageOf } from "../../../contract/coded-error.ts";
import { dateProblemText, parseBounds } from "../../../contract/input/date-input.ts";
import { type ArchiveCopy, COPY_LIMITS, type CopyRequest, isCopyActive } from "../../../model/crawls/archive-copies.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { isCausedBy } from "../../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { CopyRunParts } from "./copy-run.ts";
import type { CopyStore, SavedCopy } from "./copy-store.ts";
import { ArchiveCopyError } from "./errors.ts";
import { LocalRules } from "./local-rules.ts";

export interface ArchiveCopiesParts extends CopyRunParts {
  readonly store: CopyStore;
  readonly logger: Pick<Logger, "warn">;
}

const MAX_RUNNING = 2;
const MAX_ACTIVE = 20;
const MAX_KEPT = 100;

interface Job {
  readonly status: ArchiveCopy;
  readonly cancelled: AbortController;
  ended: Promise<void>;
}

const invalid = (field: string, problem: string) => new ArchiveCopyError("COPY_INVALID", { field, problem });

/** Callers check that the user may contribute to the collection. All methods throw `ArchiveCopyError`. */
export class ArchiveCopies implements Component {
  readonly name = "copies from other archives";
  readonly #parts: ArchiveCopiesParts;
  /** Oldest first. */
  readonly #jobs = new Map<string, Job>();
  readonly #turns = new Semaphore(MAX_RUNNING);
  readonly #lifetime = new AbortController();

  constructor(parts: ArchiveCopiesParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    const { store, logger } = this.#parts;
    const saved = await store.load((error) => logger.warn({ err: error }, "could not read the state of a copy"));
    for (const copy of saved) if (!this.#jobs.has(copy.status.id)) this.#add(copy);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await Promise.all([...this.#jobs.values()].map(({ ended }) => ended));
  }

  /** It survives a restart when this resolves. @param author - as in the audit log */
  async begin(request: CopyRequest, author: string): Promise<ArchiveCopy> {
    const status = this.#statusOf(request);
    const [active, ended] = [this.all().filter(isCopyActive), this.all().filter((one) => !isCopyActive(one))];
    if (active.length >= MAX_ACTIVE) throw new ArchiveCopyError("COPIES_BUSY", { active: active.length });
    await this.#parts.store.save({ status, author });
    this.#add({ status, author });
    for (const { id } of ended.slice(MAX_KEPT)) {
      this.#jobs.delete(id);
      await this.#parts.store.remove(id);
    }
    return this.get(status.id);
  }

  /** The newest first. */
  all(): readonly ArchiveCopy[] {
    return [...this.#jobs.keys()].reverse().map((id) => this.get(id));
  }

  get(id: string): ArchiveCopy {
    const { status } = this.#job(id);
    const problem = status.state === "running" ? this.#parts.archives.get(status.archive)?.health().problem : undefined;
    return { ...status, gaps: [...status.gaps], ...(problem !== undefined && { problem }) };
  }

  /** Resolves when it has ended. What has arrived is kept. */
  async cancel(id: string): Promise<ArchiveCopy> {
    const { cancelled, ended } = this.#job(id);
    cancelled.abort();
    await ended;
    return this.get(id);
  }

  #job(id: string): Job {
    const job = this.#jobs.get(id);
    if (job === undefined) throw new ArchiveCopyError("COPY_UNKNOWN", { id });
    return job;
  }

  #statusOf(request: CopyRequest): ArchiveCopy {
    const { archive, collection, scope = "page", versions = "latest" } = request;
    const { max_captures = COPY_LIMITS.captures.default, max_bytes = COPY_LIMITS.bytes.default } = request;
    const name = this.#parts.archives.get(archive)?.address.name;
    if (name === undefined) throw invalid("archive", `no archive "${archive}" is switched on`);
    const period = parseBounds(request);
    if ("cause" in period) throw invalid(period.bound, dateProblemText(period));
    const url = addressOf(request.url.trim());
    const isExcluded = new LocalRules(this.#parts, collection).excludesAlways(url);
    // Pages below an excluded address may be allowed.
    if (isExcluded && scope === "page") throw invalid("url", "the collection excludes this address");
    return {
      ...{ id: randomBytes(6).toString("hex"), archive, archive_name: name, url, collection, scope, versions },
      ...{ ...period, max_captures, max_bytes, started_at: new Date().toISOString(), state: "waiting" },
      ...{ stored: 0, received: 0, bytes: 0, held: 0, excluded: 0, missing: 0, failed: 0, left: 0, gaps: [] },
    };
  }

  #add(saved: SavedCopy): void {
    const job: Job = { status: saved.status, cancelled: new AbortController(), ended: Promise.resolve() };
    this.#jobs.set(saved.status.id, job);
    if (isCopyActive(saved.status)) job.ended = this.#run(saved, job.cancelled.signal);
  }

  /** Never rejects. The final state is shown only after it is saved. */
  async #run(saved: SavedCopy, cancelled: AbortSignal): Promise<void> {
    const { status, author } = saved;
    const { store, logger } = this.#parts;
    const signal = anySignal([cancelled, this.#lifetime.signal]);
    let end: Pick<ArchiveCopy, "state" | "problem">;
    try {
      status.state = "waiting";
      using _turn = await this.#turns.acquire("", signal);
      // Loaded on demand, with the parsers that it needs.
      const { CopyRun } = await import("./copy-run.ts");
      status.state = "running";
      end = { state: await new CopyRun(this.#parts, saved).run(signal) };
    } catch (error) {
      if (signal.aborted && !cancelled.aborted) return;
      end = isCausedBy(cancelled, error) ? { state: "cancelled" } : { state: "failed", problem: messageOf(error) };
      if (end.state === "failed") logger.warn({ err: error, copy: status.id }, "a copy from another archive failed");
    }
    await store.save({ status: { ...status, ...end }, author }).catch((error: unknown) => {
      logger.warn({ err: error, copy: status.id }, "could not save the state of a copy");
      if (end.state === "cancelled")
        end = { state: "failed", problem: `it continues after a restart, because ${messageOf(error)}` };
    });
    Object.assign(status, end);
  }
}

/** @throws {ArchiveCopyError} */
function addressOf(typed: string): string {
  const url = URL.parse(/^[a-z][-+.a-z0-9]*:\/\//i.test(typed) ? typed : `https://${typed}`);
  if (url === null || !/^https?:$/.test(url.protocol) || url.username !== "" || url.password !== "") {
    throw invalid("url", "use an http or https address without a password, such as https://example.org/");
  }
  if (url.hostname.includes("*") || url.pathname.endsWith("*")) {
    throw invalid("url", "remove the *: the copy of a site includes everything below its address");
  }
  url.hash = "";
  return url.href;
}
