/** Sends notifications to the destinations of the settings model, and lets users manage theirs. */

import { SettingsError } from "../../../archive/errors.ts";
import type { Entry, Settings } from "../../../archive/settings/settings.ts";
import type { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { type NotificationEntry, secretOf, withSecret } from "../../../contract/settings/notifications.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import { type Channel, type ChannelParts, channelsOf, SECRET_MISSING } from "./channels.ts";
import { type Notice, noticesOf, type SentNotice, type Watched } from "./notices.ts";
import type { DestinationStatus, NotificationService } from "./service.ts";

export interface NotificationParts extends ChannelParts {
  readonly settings: Pick<Settings, "entries" | "of" | "onChange" | "save" | "remove">;
  readonly secrets: SavedSecrets;
  readonly watched: () => Promise<Watched>;
  readonly state: Pick<NodeState, "check">;
  readonly logger: Logger;
}

export interface NamedChannel {
  /** The name of its destination and its kind. */
  readonly id: string;
  readonly destination: string;
  /** Why the last attempt failed. */
  readonly failure: string | undefined;
  /** One attempt. @returns whether it was sent */
  readonly send: (notice: SentNotice) => Promise<boolean>;
}

const CHECK_MS = 30_000;
/** Checks in a row that must find a notice; default: one. A restarting peer is back sooner, and so is much else. */
const CHECKS: Partial<Record<Notice["event"], number>> = { "peer-unreachable": 10, problem: 30 };
/** Failures in a row after which a channel's queue is dropped: half an hour. */
const MAX_FAILURES = 60;
const MAX_QUEUED = 1_000;
const CAUSE_CHARS = 200;
const TEST = { event: "test", text: "This is a test. Notifications reach this destination." } as const;

interface Outbox {
  readonly destination: Entry<NotificationEntry>;
  readonly channel: Channel;
  readonly queue: Notice[];
  failures: number;
  /** Of the last attempt. */
  failure?: string | undefined;
  sentMs?: number;
}

export class Notifications implements Component, NotificationService {
  readonly name = "notifications";
  readonly #parts: NotificationParts;
  readonly #stopped = new AbortController();
  readonly #changing = new Semaphore();
  readonly #scheduler: Scheduler;
  #outboxes: readonly Outbox[] = [];
  /** Crawls that ended earlier are not reported. */
  #sinceMs: number;
  /** Consecutive polls in which each notice was found; those from before the first destination count as sent. */
  #seen: Promise<ReadonlyMap<string, number>> = Promise.resolve(new Map());
  #unsubscribe: (() => void) | undefined;

  constructor(parts: NotificationParts) {
    this.#parts = parts;
    this.#sinceMs = parts.now().getTime();
    this.#scheduler = new Scheduler({
      schedule: { intervalMs: CHECK_MS },
      run: () => this.check().then(() => undefined),
      onError: (err) => {
        parts.logger.warn({ err }, "could not check for notifications");
        return undefined;
      },
    });
    parts.state.check("notification-failed", () => this.#failures());
  }

  async start(): Promise<void> {
    const { secrets, settings, logger } = this.#parts;
    await secrets.load().catch((err: unknown) => logger.warn({ err }, "could not read the secrets of notifications"));
    this.#follow();
    this.#unsubscribe = settings.onChange("notifications", () => {
      if (this.#outboxes.length === 0) this.#sinceMs = this.#parts.now().getTime();
      this.#follow();
    });
    await this.#seen;
    this.#scheduler.start();
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    this.#stopped.abort();
    await this.#scheduler.stop();
  }

  /** Sends what is new since the last poll, and retries what could not be sent. */
  async check(): Promise<void> {
    if (this.#outboxes.length === 0) return;
    const before = await this.#seen;
    const watched = await this.#parts.watched();
    const found = noticesOf(watched, this.#sinceMs);
    // A problem that could not be checked has not ended, and must not be sent again afterwards.
    const seen = new Map(watched.problems.some(({ code }) => code === "check-failed") ? before : []);
    for (const { key } of found) seen.set(key, (before.get(key) ?? 0) + 1);
    const due = found.filter(({ key, event }) => seen.get(key) === (CHECKS[event] ?? 1));
    this.#seen = Promise.resolve(seen);
    await Promise.all(this.#outboxes.map((outbox) => this.#deliver(outbox, due)));
    const waiting = new Set(this.#outboxes.flatMap(({ queue }) => queue.map(({ key }) => key)));
    for (const { key, settle } of found) if (!waiting.has(key)) await settle?.();
  }

  /** For senders that keep their own queue. */
  readonly channels = (): readonly NamedChannel[] =>
    this.#outboxes.map((outbox) => ({
      id: `${outbox.destination.key} (${outbox.channel.kind})`,
      destination: outbox.destination.key,
      failure: outbox.failure,
      send: (notice) => this.#send(outbox, notice),
    }));

  readonly statusOf = (name: string): DestinationStatus => {
    const outboxes = this.#outboxesOf(name);
    const times = outboxes.flatMap(({ sentMs }) => sentMs ?? []);
    return {
      isSecretMissing: outboxes.some(({ destination }) => this.#lacksSecret(destination.value)),
      failures: outboxes.flatMap(({ failure }) => failure ?? []),
      sentMs: times.length === 0 ? undefined : Math.max(...times),
    };
  };

  readonly test = async (name: string): Promise<boolean> => {
    const results = await Promise.all(this.#outboxesOf(name).map((outbox) => this.#send(outbox, TEST)));
    return results.length > 0 && results.every(Boolean);
  };

  readonly save: NotificationService["save"] = (entry, secret, author) =>
    this.#change(async () => {
      const stored = secret === undefined ? entry : await this.#sealed(entry, secret);
      const path = entry.email === undefined ? "/webhook" : "/password";
      if (this.#lacksSecret(stored)) throw invalid(path, "enter it again");
      await this.#parts.settings.save("notifications", stored, author);
    });

  readonly remove: NotificationService["remove"] = (name, author) =>
    this.#change(() => this.#parts.settings.remove("notifications", name, author));

  async #sealed(entry: NotificationEntry, text: string): Promise<NotificationEntry> {
    const id = await this.#parts.secrets.add({ purpose: secretOf(withSecret(entry, ""))?.purpose ?? "", text });
    if (id === undefined) throw invalid("", "the archive has no valid access token to encrypt the secret with");
    return withSecret(entry, id);
  }

  /** Afterwards, deletes the secrets to which no entry refers. */
  async #change(change: () => Promise<void>): Promise<void> {
    const { settings, secrets } = this.#parts;
    using _permit = await this.#changing.acquire("", this.#stopped.signal);
    try {
      await change();
    } finally {
      const entries = [...(settings.of("user", "notifications")?.values() ?? [])];
      await secrets.keepOnly(new Set(entries.map((entry) => secretOf(entry)?.id)));
    }
  }

  /** A destination that was changed keeps its queue: the change may be the repair. */
  #follow(): void {
    const before = this.#outboxes;
    this.#outboxes = this.#parts.settings.entries("notifications").flatMap((destination) =>
      channelsOf(destination, this.#parts).map((channel) => {
        const old = before.find((one) => one.destination.key === destination.key && one.channel.kind === channel.kind);
        return old?.destination === destination
          ? old
          : { destination, channel, queue: [...(old?.queue ?? [])], failures: 0 };
      }),
    );
    if (before.length === 0 && this.#outboxes.length > 0) this.#seen = this.#earlierNotices();
  }

  async #earlierNotices(): Promise<ReadonlyMap<string, number>> {
    const watched = await this.#parts.watched().catch(() => undefined);
    const earlier = watched && noticesOf(watched, Number.POSITIVE_INFINITY);
    // Notices that must last first, or are not settled, may not have been sent yet.
    return new Map(earlier?.filter(({ event, settle }) => !(event in CHECKS) && !settle).map(({ key }) => [key, 1]));
  }

  /** Sends in order. After a failure the rest waits for the next poll. */
  async #deliver(outbox: Outbox, due: readonly Notice[]): Promise<void> {
    const { queue } = outbox;
    queue.push(...due.slice(0, MAX_QUEUED - queue.length));
    const isWanted = () => !this.#stopped.signal.aborted && this.#outboxes.includes(outbox);
    for (let [notice] = queue; notice !== undefined && isWanted(); [notice] = queue) {
      if (!(await this.#send(outbox, notice))) {
        outbox.failures += 1;
        if (outbox.failures % MAX_FAILURES !== 0) return;
        const dropped = queue.splice(0).length;
        return this.#parts.logger.warn({ destination: outbox.destination.key, dropped }, "notifications were dropped");
      }
      queue.shift();
      outbox.failures = 0;
    }
  }

  /** @returns whether it was sent */
  async #send(outbox: Outbox, notice: SentNotice): Promise<boolean> {
    const { destination, channel } = outbox;
    try {
      await channel.send(notice, this.#stopped.signal);
      outbox.failure = undefined;
      outbox.sentMs = this.#parts.now().getTime();
    } catch (error) {
      const fields = { err: error, destination: destination.key, channel: channel.kind, notice: notice.text };
      this.#parts.logger.warn(fields, "a notification could not be sent");
      outbox.failure = messageOf(error).slice(0, CAUSE_CHARS);
    }
    return outbox.failure === undefined;
  }

  #outboxesOf(name: string): readonly Outbox[] {
    return this.#outboxes.filter(({ destination }) => destination.key === name);
  }

  #lacksSecret(entry: NotificationEntry): boolean {
    const secret = secretOf(entry);
    return secret !== undefined && this.#parts.secrets.get(secret.id, secret.purpose) === undefined;
  }

  #failures(): readonly string[] {
    return this.#outboxes.flatMap(({ destination: { key, value }, channel, failure }) => {
      if (this.#lacksSecret(value)) return `notifications to "${key}" cannot be sent: ${SECRET_MISSING}`;
      const to = key === "default" ? "" : ` to "${key}"`;
      return failure === undefined ? [] : `the last notification by ${channel.kind}${to} could not be sent: ${failure}`;
    });
  }
}

const invalid = (path: string, problem: string) =>
  new SettingsError("INVALID", { kind: "notifications", path, problem });
