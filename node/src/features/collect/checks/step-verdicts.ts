/** Whether the steps of a crawl work in the replay of a page. Pure. */
import type { StepResult } from "../../../collect/browser/page-steps.ts";
import type { StepVerdict } from "../../../contract/reports/step-texts.ts";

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
