/** Decides when the watches of the settings model are checked, one at a time, and keeps their status. */
import { existsSync } from "node:fs";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { SettingsError } from "../../../archive/errors.ts";
import type { Settings } from "../../../archive/settings/settings.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { FieldProblem } from "../../../contract/settings/entry-kind.ts";
import type { WatchEntry } from "../../../contract/settings/watches.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import { parseQuery } from "../../../search/query-parser.ts";
import type { NamedChannel } from "../../operate/notifications/notifications.ts";
import { type Check, type Checked, checkWatch, RETRY_MS, watchedCollections } from "./check-watch.ts";
import type { Watches, WatchStatus } from "./service.ts";
import { WatchStore } from "./watch-store.ts";

export interface WatcherParts extends Pick<Check, "access" | "nowMs"> {
  readonly file: string;
  readonly settings: Pick<Settings, "list" | "get" | "onChange" | "save">;
  readonly services: Pick<ArchiveServices, "watches" | "pendingText"> & {
    readonly holdings: Pick<ArchiveServices["holdings"], "lastSequence">;
  };
  readonly channels: () => readonly NamedChannel[];
  readonly logger: Logger;
}

const POLL_MS = 30_000;
/** Embargoes end and rules change without a new file. */
const RECHECK_MS = 3_600_000;
/** A watch rests this many times as long as its check took. */
const REST_FACTOR = 100;
const CHECK_MS = 10 * 60_000;

interface LastCheck extends Partial<Checked>, Pick<WatchStatus, "checkedMs"> {
  readonly watch: WatchEntry;
  /** Of the newest file that the check covered; absent if some text was not indexed yet. */
  readonly sequence: number | undefined;
  readonly restsUntilMs: number;
  readonly dueMs: number;
  readonly failure?: string;
}

export class Watcher implements Component, Watches {
  readonly name = "watches";
  readonly #parts: WatcherParts;
  readonly #stopped = new AbortController();
  readonly #checking = new Semaphore();
  readonly #scheduler: Scheduler;
  /** Runs until it has succeeded once. Feeds need the time too, so it does not depend on watches. */
  readonly #storingUpgradeTime: Scheduler;
  readonly #last = new Map<string, LastCheck>();
  /** Opened on first use: most archives have no watches. */
  #store: WatchStore | undefined;
  #unsubscribe: (() => void) | undefined;

  constructor(parts: WatcherParts) {
    this.#parts = parts;
    this.#scheduler = new Scheduler({
      schedule: {},
      run: (signal) => this.#checkDue(signal),
      onError: (err) => {
        parts.logger.warn({ err }, "could not check the watches");
        return RETRY_MS;
      },
    });
    this.#storingUpgradeTime = new Scheduler({
      schedule: {},
      run: async (signal) => {
        await parts.services.watches.storeUpgradeTime(signal);
        return undefined;
      },
      onError: (err) => {
        parts.logger.warn({ err }, "could not record the time of the upgrade for feeds and watches");
        return POLL_MS;
      },
    });
  }

  async start(): Promise<void> {
    this.#unsubscribe = this.#parts.settings.onChange("watches", () => this.#scheduler.runNow());
    for (const scheduler of [this.#storingUpgradeTime, this.#scheduler]) {
      scheduler.runNow();
      scheduler.start();
    }
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    this.#stopped.abort();
    await Promise.all([this.#scheduler.stop(), this.#storingUpgradeTime.stop()]);
    using _permit = await this.#checking.acquire("", new AbortController().signal);
    this.#store?.[Symbol.dispose]();
  }

  readonly statusOf = (watch: WatchEntry): WatchStatus => {
    const { checkedMs, sentMs, retryMs, failure } = this.#last.get(watch.name) ?? {};
    const channels = this.#channelsOf(watch);
    const problems = [
      failure ?? this.#problemOf(watch)?.problem,
      channels.length === 0 ? "nobody is notified: it has no destination" : undefined,
      ...channels.map((channel) => channel.failure && `${channel.id}: ${channel.failure}`),
    ];
    return { checkedMs, sentMs, isWaiting: retryMs !== undefined, problems: problems.flatMap((one) => one || []) };
  };

  readonly save: Watches["save"] = async (watch, author) => {
    const found = this.#problemOf(watch);
    if (found !== undefined) throw new SettingsError("INVALID", { kind: "watches", ...found });
    await this.#parts.settings.save("watches", watch, author);
  };

  /** The caller's signal only ends the wait for its turn: a notification that is being sent must be recorded. */
  readonly check: Watches["check"] = async (name, signal) => {
    using _permit = await this.#checking.acquire("", signal);
    const { settings, nowMs, logger } = this.#parts;
    const watch = settings.get("watches", name)?.value;
    if (watch === undefined || this.#stopped.signal.aborted) return;
    const begunMs = nowMs();
    const outcome = await this.#run(watch).catch((err: unknown) => {
      if (!this.#stopped.signal.aborted) logger.warn({ err, watch: name }, "a watch could not be checked");
      return { ...this.#last.get(name), sequence: undefined, failure: messageOf(err), dueMs: nowMs() + RETRY_MS };
    });
    const restMs = Math.max(REST_FACTOR * (nowMs() - begunMs), "failure" in outcome ? RETRY_MS : 0);
    this.#last.set(name, { ...outcome, watch, restsUntilMs: nowMs() + Math.min(RECHECK_MS, restMs) });
  };

  async #run(watch: WatchEntry) {
    const { services, access, nowMs } = this.#parts;
    const signal = anySignal([this.#stopped.signal, AbortSignal.timeout(CHECK_MS)]);
    const sequence = await services.holdings.lastSequence(signal);
    const pending = await services.pendingText(watchedCollections(watch, access), signal);
    const channels = this.#channelsOf(watch);
    const subject = JSON.stringify([watch.url, watch.query, watch.collections?.toSorted()]);
    const ids = channels.map(({ id }) => id);
    const round = this.#opened().beginRound(watch.name, subject, ids);
    const hasPendingText = pending.length > 0;
    const service = services.watches;
    const checked = await checkWatch({ watch, round, channels, service, access, hasPendingText, nowMs, signal });
    const dueMs = Math.min(checked.retryMs ?? Number.POSITIVE_INFINITY, nowMs() + RECHECK_MS);
    return { ...checked, sequence: hasPendingText ? undefined : sequence, checkedMs: nowMs(), dueMs };
  }

  async #checkDue(signal: AbortSignal): Promise<number | undefined> {
    const { settings, services, nowMs } = this.#parts;
    await this.#forgetRemoved(signal);
    const watches = settings.list("watches");
    if (watches.length === 0) return undefined;
    const sequence = await services.holdings.lastSequence(signal);
    for (const watch of watches) {
      const last = this.#last.get(watch.name);
      const isDue =
        last?.watch !== watch ||
        (nowMs() >= last.restsUntilMs && (last.sequence !== sequence || nowMs() >= last.dueMs));
      if (isDue) await this.check(watch.name, signal);
    }
    return POLL_MS;
  }

  async #forgetRemoved(signal: AbortSignal): Promise<void> {
    using _permit = await this.#checking.acquire("", signal);
    const names = this.#parts.settings.list("watches").map(({ name }) => name);
    for (const name of this.#last.keys()) if (!names.includes(name)) this.#last.delete(name);
    if (existsSync(this.#parts.file)) this.#opened().keepOnly(names);
  }

  #opened(): WatchStore {
    this.#store ??= new WatchStore(this.#parts.file);
    return this.#store;
  }

  #channelsOf({ destinations }: WatchEntry): readonly NamedChannel[] {
    return this.#parts.channels().filter(({ destination }) => destinations?.includes(destination) ?? true);
  }

  #problemOf(watch: WatchEntry): FieldProblem | undefined {
    const { settings, access } = this.#parts;
    const readable = watchedCollections(watch, access);
    const collection = watch.collections?.find((name) => !readable.includes(name));
    if (collection !== undefined) return { path: "", problem: `there is no readable collection "${collection}"` };
    const destination = watch.destinations?.find((name) => settings.get("notifications", name) === undefined);
    if (destination !== undefined) return { path: "", problem: `there is no destination "${destination}"` };
    try {
      if (watch.query !== undefined) parseQuery(watch.query);
      return undefined;
    } catch (error) {
      return { path: "", problem: messageOf(error) };
    }
  }
}
