/**
 * Follows one alert through a fault. Each step scrapes the real processes, repeats that scrape for as many minutes as
 * the rule needs, and has Prometheus evaluate the rule over all steps so far. Values are never extrapolated.
 */
import { waitUntil } from "../testkit/wait-until.ts";
import { DEADLINE_MS } from "./deadline.ts";
import { type Expectation, type Period, type Rule, samplesFor, unmet } from "./promtool.ts";
import type { Samples } from "./scrape.ts";

const WAIT = { deadlineMs: DEADLINE_MS, everyMs: 1_000 };
const MINUTES = { m: 1, h: 60 } as const;

export class AlertCheck {
  readonly #rule: Rule;
  readonly #scrape: () => Promise<Samples>;
  readonly #periods: Period[] = [];
  /** The steps that passed, in order. */
  readonly passed: ("silent" | "fires" | "resolves")[] = [];

  constructor(rule: Rule, scrape: () => Promise<Samples>) {
    this.#rule = rule;
    this.#scrape = scrape;
  }

  /** The alert is neither pending nor firing for any object. */
  async isSilent(): Promise<void> {
    await this.#until("to be silent", this.#forMinutes + 2, [{ query: "ALERTS", series: 0 }]);
    this.passed.push("silent");
  }

  /** The alert fires once, with these labels and with all labels that its texts quote. */
  async fires(labels: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.#until("to fire", this.#forMinutes + 2, [this.#firing(labels)]);
    this.passed.push("fires");
  }

  /** The alert has ended, at the latest when the fault has left the range of the rule. */
  async resolves(): Promise<void> {
    const [, range] = /\[(\w+)\]/.exec(this.#rule.expr) ?? [];
    await this.#until("to resolve", minutesOf(range) + 2, [{ query: "ALERTS", series: 0 }]);
    this.passed.push("resolves");
  }

  /** For rules that need a counter to keep rising: takes a new scrape for each minute, after `passMinute`. */
  async record(minutes: number, passMinute: () => Promise<void>): Promise<void> {
    for (let minute = 0; minute < minutes; minute++) {
      await passMinute();
      this.#periods.push({ samples: await this.#samples(), minutes: 1 });
    }
  }

  /** As {@link fires}, at the end of the minutes that were recorded. */
  async firesByNow(labels: Readonly<Record<string, string>>): Promise<void> {
    const failure = await unmet([this.#rule], this.#periods, [this.#firing(labels)]);
    if (failure !== undefined) throw new Error(`${failure}\n${listed(this.#periods)}`);
    this.passed.push("fires");
  }

  #firing(labels: Readonly<Record<string, string>>): Expectation {
    const quoted = Object.values(this.#rule.annotations)
      .join(" ")
      .matchAll(/\$labels\.(\w+)/g);
    const matchers = [
      'alertstate="firing"',
      ...Object.entries(labels).map(([name, value]) => `${name}="${value}"`),
      ...[...quoted].map(([, name]) => `${name}!=""`),
    ];
    return { query: `ALERTS{${matchers.join(",")}}`, series: 1 };
  }

  get #forMinutes(): number {
    return minutesOf(this.#rule.for);
  }

  async #samples(): Promise<Samples> {
    return samplesFor([this.#rule.expr], await this.#scrape());
  }

  async #until(what: string, minutes: number, expectations: readonly Expectation[]): Promise<void> {
    let last: { readonly scraped: string; readonly failure: string | undefined } | undefined;
    const check = async () => {
      const period = { samples: await this.#samples(), minutes };
      const scraped = listed([period]);
      if (scraped !== last?.scraped)
        last = { scraped, failure: await unmet([this.#rule], [...this.#periods, period], expectations) };
      if (last.failure !== undefined) throw new Error(`${last.failure}\n${scraped}`);
      return period;
    };
    this.#periods.push(await waitUntil(`${this.#rule.alert} ${what}`, check, WAIT));
  }
}

function minutesOf(duration = "0m"): number {
  const [, amount, unit] = /^(\d+)([mh])$/.exec(duration) ?? [];
  if (unit !== "m" && unit !== "h") throw new Error(`unsupported duration ${duration}`);
  return Number(amount) * MINUTES[unit];
}

/** Each series with its value in each period. */
function listed(periods: readonly Period[]): string {
  const names = new Set(periods.flatMap(({ samples }) => [...samples.keys()]));
  return [...names].map((name) => `${name} ${periods.map(({ samples }) => samples.get(name)).join(" ")}`).join("\n");
}
