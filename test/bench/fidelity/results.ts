/** The folder in which the results of a site accumulate over several runs: one subfolder for each step. */
import { existsSync } from "node:fs";
import { cp, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { screenshotDifference, textDifference } from "../../../node/src/features/collect/checks/page-difference.ts";
import type { Crawled } from "./crawl-site.ts";
import { MODES, type Mode, type Step } from "./job.ts";
import { type Observation, START_SCREENSHOT } from "./observe.ts";

/** Written last, so that a step that was interrupted has no result. */
const RESULT = "result.json";

export interface Replayed extends Observation {
  /** From the live start page, each from 0 (the same) to 1. */
  readonly difference: { readonly text: number; readonly screenshot: number };
}

export interface Outcome {
  readonly name: string;
  readonly live: Observation | undefined;
  readonly crawl: Crawled | undefined;
  readonly modes: ReadonlyMap<Mode, Replayed>;
}

export class SiteResults {
  readonly #folder: string;
  readonly #name: string;

  constructor(folder: string, name: string) {
    this.#folder = join(folder, name);
    this.#name = name;
  }

  /** Replaces the result of a step. @param measure - gets an empty folder for its files */
  async record(step: Step, measure: (folder: string) => Promise<Observation | Crawled>): Promise<void> {
    await this.#remove(step);
    await mkdir(this.#at(step), { recursive: true });
    await writeFile(this.#at(step, RESULT), JSON.stringify(await measure(this.#at(step)), undefined, 2));
  }

  /** Takes the live observation and the crawl from another folder, unless this one has that crawl already. */
  async copyCapture(other: SiteResults): Promise<void> {
    for (const step of ["live", "crawl"] as const) {
      const theirs = await other.#read(step);
      if (theirs === undefined || JSON.stringify(theirs) === JSON.stringify(await this.#read(step))) continue;
      await this.#remove(step);
      await cp(other.#at(step), this.#at(step), { recursive: true });
    }
  }

  async warcFiles(): Promise<readonly string[]> {
    const names = await readdir(this.#at("crawl"));
    return names.filter((name) => name.endsWith(".warc.gz")).map((name) => this.#at("crawl", name));
  }

  crawl(): Promise<Crawled | undefined> {
    return this.#read<Crawled>("crawl");
  }

  async outcome(): Promise<Outcome> {
    const live = await this.#read<Observation>("live");
    const modes = new Map<Mode, Replayed>();
    for (const mode of MODES) {
      const seen = await this.#read<Observation>(mode);
      if (seen === undefined || live === undefined) continue;
      const screenshot = screenshotDifference(await this.#screenshot("live"), await this.#screenshot(mode)) ?? 1;
      modes.set(mode, { ...seen, difference: { text: textDifference(live.text, seen.text), screenshot } });
    }
    return { name: this.#name, live, crawl: await this.crawl(), modes };
  }

  /** Replays of an earlier crawl go with it. */
  async #remove(step: Step): Promise<void> {
    for (const one of step === "crawl" ? [...MODES, step] : [step]) {
      await rm(this.#at(one), { recursive: true, force: true });
    }
  }

  async #screenshot(step: Step): Promise<Uint8Array> {
    const file = this.#at(step, START_SCREENSHOT);
    return existsSync(file) ? readFile(file) : new Uint8Array();
  }

  async #read<Result>(step: Step): Promise<Result | undefined> {
    const file = this.#at(step, RESULT);
    return existsSync(file) ? (JSON.parse(await readFile(file, "utf8")) as Result) : undefined;
  }

  #at(step: Step, file = ""): string {
    return join(this.#folder, step, file);
  }
}
