/** Runs the configured steps of a page, on the live site and in its replay. */

import { hash } from "node:crypto";
import type { Locator, Page } from "playwright-core";
import { stepName, typesPassword } from "../../contract/reports/step-texts.ts";
import type { CrawlSteps, PageStep } from "../../contract/settings/crawls.ts";
import { mergedReading, type PageReading, readPage } from "./page-reading.ts";

export interface PlannedStep {
  /** The same on all pages. It is stored with captures, so typed text is no part of it. */
  readonly id: string;
  readonly prefix: string;
  readonly action: PageStep;
}

/** `failed`: the selector is invalid, or the element does not allow the action. */
type Outcome = "done" | "missing" | "timeout" | "failed";

export interface StepResult extends Omit<PlannedStep, "action"> {
  readonly name: string;
  readonly outcome: Outcome;
}

export interface StepsRun {
  readonly results: readonly StepResult[];
  /** What the page showed before and between the steps. */
  readonly earlier: PageReading | undefined;
}

interface StepParts {
  readonly settle: (quietMs: number, maxMs: number) => Promise<unknown>;
  /** The factor for the times. */
  readonly budget?: number;
  readonly before?: (step: PlannedStep) => Promise<void>;
}

const TIMES_MS = { step: 10_000, quiet: 200, between: 2_000 };

export function stepsFor(url: string, all: CrawlSteps = []): readonly PlannedStep[] {
  return all
    .filter((group) => url.startsWith(group.url))
    .flatMap(({ url: prefix, do: actions }) =>
      actions.map((action) => ({ id: hash("sha256", `${prefix} ${stepName(action)}`).slice(0, 16), prefix, action })),
    );
}

export async function runSteps(page: Page, steps: readonly PlannedStep[], parts: StepParts): Promise<StepsRun> {
  const { settle, budget = 1, before } = parts;
  const results: StepResult[] = [];
  let earlier: PageReading | undefined;
  for (const step of steps) {
    const { action, ...identity } = step;
    await before?.(step);
    const mayReplace = !("wait" in action);
    // A page that is navigating cannot be read.
    const reading = mayReplace ? await readPage(page.mainFrame()).catch(() => undefined) : undefined;
    if (reading !== undefined) earlier = mergedReading(earlier, reading);
    const found = await runStep(page, action, budget);
    // The page is not slow: it lacks the control that would have brought the element.
    const outcome = !mayReplace && found === "timeout" && results.at(-1)?.outcome === "missing" ? "missing" : found;
    results.push({ ...identity, name: stepName(action), outcome });
    if (outcome === "done") await settle(TIMES_MS.quiet, TIMES_MS.between * budget);
  }
  const hasActed = results.some(({ outcome }) => outcome !== "missing");
  return { results, earlier: hasActed ? earlier : undefined };
}

/** Those that restore the state of a page that is loaded again. */
export const doneSteps = (steps: readonly PlannedStep[], results: readonly StepResult[]): readonly PlannedStep[] =>
  steps.filter((_step, index) => results[index]?.outcome === "done");

/** A missing element is not waited for: an age prompt, for example, appears only once. */
async function runStep(page: Page, step: PageStep, budget: number): Promise<Outcome> {
  const options = { timeout: TIMES_MS.step * budget };
  try {
    const element = page.locator(selectorOf(step)).first();
    if ("wait" in step) await element.waitFor(options);
    else if ((await element.count()) === 0) return "missing";
    else if ("click" in step) await element.click(options);
    else return await enter(page, element, step, options);
    return "done";
  } catch (error) {
    if (page.isClosed()) throw error;
    return error instanceof Error && error.name === "TimeoutError" ? "timeout" : "failed";
  }
}

async function enter(
  page: Page,
  element: Locator,
  step: Extract<PageStep, { readonly into: string }>,
  options: { readonly timeout: number },
): Promise<Outcome> {
  const is = async (selector: string) => (await element.and(page.locator(selector)).count()) > 0;
  // Sites hide a list behind a styled copy of it, so it need not be visible.
  if (await is("select")) await element.selectOption(step.type, { ...options, force: true });
  else if (!typesPassword(step) && (await is("[type=password i]"))) return "failed";
  else await element.fill(step.type, options);
  return "done";
}

function selectorOf(step: PageStep): string {
  if ("wait" in step) return step.wait;
  return "click" in step ? step.click : step.into;
}
