/** The steps of a crawl as lines of text, for the form and the command line. Pure. */
import { stepName } from "../reports/step-texts.ts";
import type { CrawlSteps, PageStep } from "./crawls.ts";
import { Refused } from "./typed-text.ts";

const FORMS = 'write on URL, click SELECTOR, type "TEXT" into SELECTOR, or wait SELECTOR';

/** @param seeds - steps before the first `on` apply to the only seed */
export function readSteps(lines: readonly string[], seeds: readonly { readonly url: string }[]): CrawlSteps | Refused {
  const onlySeed = onlyOf(seeds);
  const groups: CrawlSteps = [];
  for (const [index, line] of lines.map((one) => one.trim()).entries()) {
    if (line === "") continue;
    const url = /^on\s+(\S+)$/i.exec(line)?.[1];
    const step = stepIn(line);
    const group = groups.at(-1);
    if (url !== undefined) groups.push({ url, do: [] });
    else if (step === undefined) return new Refused(`line ${index + 1} of the steps is not understood: ${FORMS}`);
    else if (group !== undefined) group.do.push(step);
    else if (onlySeed !== undefined) groups.push({ url: onlySeed.url, do: [step] });
    else return new Refused('with several start URLs, begin the steps with a line "on URL"');
  }
  return unlessIncomplete(groups);
}

const onlyOf = <T>(items: readonly T[]): T | undefined => (items.length === 1 ? items[0] : undefined);

function unlessIncomplete(groups: CrawlSteps): CrawlSteps | Refused {
  return groups.some((group) => group.do.length === 0) ? new Refused('add a step after each line "on URL"') : groups;
}

function stepIn(line: string): PageStep | undefined {
  const [, action, selector] = /^(click|wait)\s+(\S.*)$/i.exec(line) ?? [];
  if (selector !== undefined) return action?.toLowerCase() === "click" ? { click: selector } : { wait: selector };
  const [, quoted = "", into] = /^type\s+("(?:[^"\\]|\\.)*")\s+into\s+(\S.*)$/i.exec(line) ?? [];
  try {
    return into === undefined ? undefined : { type: JSON.parse(quoted) as string, into };
  } catch {
    return undefined;
  }
}

export const stepLines = (steps: CrawlSteps): readonly string[] =>
  steps.flatMap((group) => [`on ${group.url}`, ...group.do.map((step) => lineOf(step).replace(/[\r\n]/g, " "))]);

const lineOf = (step: PageStep): string =>
  "into" in step ? `type ${JSON.stringify(step.type)} into ${step.into}` : stepName(step);
