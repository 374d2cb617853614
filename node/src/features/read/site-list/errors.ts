/** Errors of the lists of sites. Their codes appear in logs and must stay stable: add new ones, but never rename one. */
import { errorKind } from "../../../contract/coded-error.ts";
import type { ProblemCode } from "../../../web/responses/problem.ts";

const HTTP_PROBLEMS = { SITES_UPDATING: "overloaded" } as const satisfies Record<string, ProblemCode>;

export const SiteListError = errorKind(
  "SiteListError",
  { SITES_UPDATING: () => "the list of sites is being updated, so the export could lack some: try again in a minute" },
  HTTP_PROBLEMS,
);
