/** Sends notifications by webhook and e-mail. */
import { readFile } from "node:fs/promises";
import { hostname } from "node:os";
import type { NodeConfig } from "../../contract/config-schema.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import { WebClient } from "../../platform/outgoing/web-client.ts";
import { heloNameOf } from "./helo-name.ts";
import { type Notice, noticesOf, type Watched } from "./notices.ts";
import { webhookPayload } from "./webhook-payloads.ts";

export interface NotificationParts {
  readonly config: Pick<NodeConfig, "name" | "notifications" | "publicUrl">;
  readonly watched: () => Promise<Watched>;
  readonly state: Pick<NodeState, "note">;
  readonly logger: Logger;
  readonly now: () => Date;
}

const CHECK_MS = 30_000;
/** A restarting peer is back sooner than this. */
const UNREACHABLE_CHECKS = 10;
const SEND_MS = 60_000;
/** Failures in a row after which a channel's queue is dropped: half an hour. */
const MAX_FAILURES = 60;
const MAX_QUEUED = 1_000;
const CAUSE_CHARS = 200;

interface Channel {
  readonly name: "webhook" | "e-mail";
  readonly send: (notice: Notice) => Promise<void>;
  readonly queue: Notice[];
  /** Shows the last failure in the status, until a notification is sent. */
  readonly report: ReturnType<NodeState["note"]>;
  failures: number;
}

export class Notifications implements Component {
  readonly name = "notifications";
  readonly #parts: NotificationParts;
  readonly #stopped = new AbortController();
  readonly #channels: readonly Channel[];
  readonly #createdMs: number;
  /** Consecutive polls in which each notice was found; those from before the start count as sent. */
  #seen = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;
  #checking: Promise<void> = Promise.resolve();

  constructor(parts: NotificationParts) {
    this.#parts = parts;
    this.#createdMs = parts.now().getTime();
    const { webhookFile, email } = parts.config.notifications ?? {};
    const channel = (name: Channel["name"], send: Channel["send"]): Channel => ({
      name,
      send,
      queue: [],
      report: parts.state.note(),
      failures: 0,
    });
    this.#channels = [
      ...(webhookFile === undefined ? [] : [channel("webhook", (notice) => this.#post(webhookFile, notice))]),
      ...(email === undefined ? [] : [channel("e-mail", (notice) => this.#mail(email, notice))]),
    ];
  }

  async start(): Promise<void> {
    if (this.#parts.config.notifications === undefined) return;
    const watched = await this.#parts.watched();
    const before = noticesOf({ ...watched, peers: { peers: [], addresses: [] } }, Number.POSITIVE_INFINITY);
    this.#seen = new Map(before.map(({ key }) => [key, UNREACHABLE_CHECKS + 1]));
    this.#timer = setInterval(() => {
      this.#checking = this.#checking.then(() => this.check());
    }, CHECK_MS);
    this.#timer.unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#stopped.abort();
    await this.#checking;
  }

  /** Sends what is new since the last poll, and retries what could not be sent. Never throws. */
  async check(): Promise<void> {
    try {
      const found = noticesOf(await this.#parts.watched(), this.#createdMs);
      const seen = new Map(found.map(({ key }) => [key, (this.#seen.get(key) ?? 0) + 1]));
      const due = found.filter(
        ({ key, event }) => seen.get(key) === (event === "peer-unreachable" ? UNREACHABLE_CHECKS : 1),
      );
      this.#seen = seen;
      await Promise.all(this.#channels.map((channel) => this.#deliver(channel, due)));
    } catch (error) {
      this.#parts.logger.warn({ err: error }, "could not check for notifications");
    }
  }

  /** Sends in order. After a failure the rest waits for the next poll. */
  async #deliver(channel: Channel, due: readonly Notice[]): Promise<void> {
    const { name, queue } = channel;
    queue.push(...due.slice(0, MAX_QUEUED - queue.length));
    for (let [notice] = queue; notice !== undefined && !this.#stopped.signal.aborted; [notice] = queue) {
      try {
        await channel.send(notice);
        queue.shift();
        channel.failures = 0;
        channel.report(undefined);
      } catch (error) {
        channel.failures += 1;
        const dropped = channel.failures % MAX_FAILURES === 0 ? queue.splice(0).length : 0;
        const fields = { err: error, channel: name, notice: notice.text, dropped };
        this.#parts.logger.warn(fields, "a notification could not be sent");
        const cause = (error instanceof Error ? error.message : String(error)).slice(0, CAUSE_CHARS);
        channel.report(`the last notification by ${name} could not be sent: ${cause}`);
        return;
      }
    }
  }

  async #post(file: string, { event, text }: Notice): Promise<void> {
    const url = (await readFile(file, "utf8")).trim();
    // The error of the URL parser would put the secret URL in the log.
    if (!URL.canParse(url)) throw new Error(`${file} does not hold a URL`);
    // The URL is configured, so it may be in a private network. Redirects are not followed.
    const client = new WebClient({ isNamed: () => true, checksCertificates: true });
    const { config, now } = this.#parts;
    const link = this.#linkTo(event);
    const message = { event, text, archive: config.name, at: now().toISOString(), ...(link && { url: link }) };
    const payload = webhookPayload(new URL(url), config.notifications?.webhookFormat, message);
    const body = Buffer.from(JSON.stringify(payload));
    const headers = { "content-type": "application/json", "content-length": String(body.length) };
    const signal = AbortSignal.any([this.#stopped.signal, AbortSignal.timeout(SEND_MS)]);
    try {
      const response = await client.send({ method: "POST", url, headers, body }, signal);
      await response.body.dump();
      if (response.status >= 300) throw new Error(`the webhook responded with status ${response.status}`);
    } catch (error) {
      throw withoutUrl(error);
    } finally {
      await client.close();
    }
  }

  async #mail(
    { serverFile, from, to, heloName }: NonNullable<NonNullable<NodeConfig["notifications"]>["email"]>,
    { event, text }: Notice,
  ): Promise<void> {
    const server = (await readFile(serverFile, "utf8")).trim();
    if (!URL.canParse(server)) throw new Error(`${serverFile} does not hold a URL`);
    // Few archives send mail.
    const { sendMail } = await import("../../platform/outgoing/mail-client.ts");
    const { name, publicUrl } = this.#parts.config;
    const link = this.#linkTo(event);
    await sendMail(server, {
      from,
      to,
      subject: `Web archive ${name}: ${text.slice(0, 100)}`,
      text: link === undefined ? text : `${text}\n\n${link}`,
      heloName: heloName ?? heloNameOf({ machine: hostname(), publicUrl, from }),
    });
  }

  /** The page with the details, if the archive knows its public address. */
  #linkTo(event: Notice["event"]): string | undefined {
    const { publicUrl } = this.#parts.config;
    return publicUrl && `${publicUrl}${event.startsWith("crawl-") ? "/crawls" : "/state"}`;
  }
}

/** The URL of a webhook is a secret, which must appear neither in the log nor in the status. */
function withoutUrl(error: unknown): unknown {
  if (!(error instanceof PeerError)) return error;
  return new Error(`the webhook cannot be reached: ${"reason" in error.details ? error.details.reason : error.code}`);
}
