/** Whether the steps of a crawl work in the replay of a page. Pure. */
import type { StepResult } from "../../collect/browser/page-steps.ts";
import type { StepVerdict } from "./schemas.ts";
import type { en } from "./texts.en.ts";

/**
 * @param lacking - ids of the steps that requested something in vain
 * @param pageInfo - the crawl's record of the page
 */
export function stepVerdicts(
  replayed: readonly StepResult[],
  lacking: ReadonlySet<string>,
  pageInfo: string,
): readonly StepVerdict[] {
  const skipped = skippedIn(pageInfo);
  return replayed.map(({ id, outcome }, index) => {
    if (outcome === "done") return lacking.has(id) ? "lacks" : "works";
    return skipped[index] === id ? "unmatched" : "fails";
  });
}

/** By position. Anybody who may upload can write such a record. */
function skippedIn(pageInfo: string): readonly unknown[] {
  try {
    const { steps } = JSON.parse(pageInfo) as { readonly steps: readonly Pick<StepResult, "id" | "outcome">[] };
    return steps.map(({ id, outcome }) => outcome !== "done" && id);
  } catch {
    return [];
  }
}

/** It names steps by number, because the check of a public page is public. */
export function stepsText(verdicts: readonly StepVerdict[], t: typeof en.steps): string {
  const faults = verdicts.flatMap((verdict, index) => (verdict === "works" ? [] : t[verdict](index + 1)));
  return faults.length === 0 ? t.allWork(verdicts.length) : faults.join(" ");
}
