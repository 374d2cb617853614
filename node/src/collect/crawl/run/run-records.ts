import type { BrowserSettings } from "../../../model/replay/browser-settings.ts";
import { redactPage } from "../../sessions/redact-page.ts";
import { type SecretMasker, secretsOf } from "../../sessions/secret-masker.ts";
import { type FetchedPage, payloadKey } from "../fetch/fetched-page.ts";
import type { FetchResult, QueuedTarget, Settled } from "../frontier/targets.ts";
import { crawlInfo, recordsOf } from "../warc/records.ts";
import { type NewRecord, WarcWriter } from "../warc/warc-writer.ts";
import type { CrawlTask } from "./crawl-calls.ts";
import { RunOriginals, type RunOriginalsParts } from "./run-originals.ts";

/** The usual size of WARC files. */
const FILE_BYTES = 1024 ** 3;
/** Keeps the delay short until crawled pages are searchable. */
const FILE_AGE_MS = 10 * 60_000;

export interface RunRecordsParts extends RunOriginalsParts {
  /** Called when URLs have returned to the queue. */
  readonly requeued?: () => void;
  readonly nowMs: () => number;
}

export class RunRecords {
  readonly #config: CrawlTask;
  readonly #parts: RunRecordsParts;
  readonly #writer: WarcWriter;
  readonly #originals: RunOriginals;
  /** `undefined` when the crawl uses no saved session. */
  readonly secrets: SecretMasker | undefined;
  #fileSinceMs = 0;
  /** How many calls wait for the writer to finish its file. */
  #finishing = 0;

  constructor(config: CrawlTask, parts: RunRecordsParts) {
    this.#config = config;
    this.#parts = parts;
    this.#writer = new WarcWriter(parts.folder);
    this.#originals = new RunOriginals(config, parts);
    this.secrets = config.login === undefined ? undefined : secretsOf(config.login);
  }

  /** Makes everything that was fetched so far available to the archive. @throws file system errors */
  async finishFile(): Promise<void> {
    if (await this.#originals.requeueHollow()) this.#parts.requeued?.();
    this.#finishing += 1;
    try {
      await this.#writer.finish();
    } finally {
      this.#finishing -= 1;
    }
    this.#parts.frontier.noteFile(this.#writer.open);
  }

  async finishFileIfDue(): Promise<void> {
    // The age is negative after the clock was set back.
    const isOld = Math.abs(this.#parts.nowMs() - this.#fileSinceMs) > FILE_AGE_MS;
    if (isOld || (this.#writer.open?.size ?? 0) > FILE_BYTES) await this.finishFile();
  }

  /** @returns the names of the files that are needed to read it, first the one that got it */
  async record(page: FetchedPage, browser?: BrowserSettings): Promise<readonly string[]> {
    await using anonymous = this.secrets && (await redactPage(page, this.secrets, this.#parts.folder));
    const stored = anonymous ?? page;
    const openFile = this.#writer.open?.name;
    const found = await this.#originals.revisitFor(stored, openFile);
    const isStillOpen = this.#finishing === 0 && this.#writer.open?.name === openFile;
    const revisit = found?.planned.isInSameFile === true && !isStillOpen ? undefined : found;
    const files = await this.write(recordsOf(stored, revisit?.original, browser));
    const own = { digest: payloadKey(stored), url: stored.url, date: stored.date.toISOString(), file: files[0] };
    if (!stored.isCut) this.#originals.note(page, { revisit, original: revisit?.original ?? own });
    const referred = revisit?.original.file;
    return referred === undefined ? files : [...files, referred];
  }

  /** A campaign reports the files of each site. */
  addSiteFiles({ site }: QueuedTarget, files: Iterable<string>): void {
    if (this.#config.campaign !== undefined && site !== undefined) this.#parts.frontier.sites.addFiles(site, files);
  }

  /** @returns the name of the file that got them */
  async write(records: readonly NewRecord[]): Promise<readonly string[]> {
    const { name: crawl } = this.#config.campaign ?? this.#config;
    await this.#writer.write(records, () => {
      this.#fileSinceMs = this.#parts.nowMs();
      const date = new Date(this.#fileSinceMs);
      const name = `${crawl}-${date.toISOString().replace(/\D/g, "")}`;
      return { name, first: crawlInfo({ ...this.#config, name: crawl }, date, name) };
    });
    const { open } = this.#writer;
    return open === undefined ? [] : [open.name];
  }

  settle(target: QueuedTarget, result: FetchResult, of: Partial<Settled> = {}): void {
    const fetched = { ...NOTHING, ...of, target, result, file: this.#writer.open };
    const settled = { ...fetched, originals: this.#originals.settle(fetched) };
    this.#parts.frontier.settle(this.secrets === undefined ? settled : withoutSecrets(settled, this.secrets));
  }
}

/** In what the report shows of requests that may be in no capture. */
function withoutSecrets(settled: Settled, secrets: SecretMasker): Settled {
  const { problem, omissions = [] } = settled;
  return {
    ...settled,
    problem: problem && { ...problem, detail: problem.detail && secrets.hideInText(problem.detail) },
    omissions: omissions.map((one) => (one.url === undefined ? one : { ...one, url: secrets.hideInText(one.url) })),
  };
}

const NOTHING: Omit<Settled, "target" | "result" | "file"> = {
  bytes: 0,
  links: [],
  redirect: undefined,
  payload: undefined,
  loaded: [],
  problem: undefined,
  fingerprint: undefined,
  repeatingLink: undefined,
};
