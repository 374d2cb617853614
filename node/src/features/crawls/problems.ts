/** Crawls that captured nothing, and site logins that no longer work. */
import type { CrawlLifecycle } from "../../collect/crawl/lifecycle/crawl-lifecycle.ts";
import { failureCause } from "../../collect/crawl/lifecycle/failed-crawls.ts";
import { crawlName, hasFailed, isUnattended } from "../../contract/crawl-requests.ts";
import { inEnglish } from "../../web/ui/language.ts";
import { STATE_TEXTS, type StateItem, stepAt } from "../status/archive-state.ts";
import type { ProblemSource } from "../status/problems.ts";

export const crawlProblems: ProblemSource<{ readonly crawls: CrawlLifecycle }> = async ({ crawls }, { language }) => {
  const t = STATE_TEXTS[language].tasks;
  const [all, sessions] = await Promise.all([crawls.all(), crawls.sessions.list()]);
  const failed = all.filter(hasFailed).map((crawl): StateItem => {
    const cause = failureCause(crawl);
    const kinds = (crawl.report?.problems ?? []).map(({ kind }) => kind);
    return {
      sharedText: `${t.crawl(crawl.id)} (${[t.crawlFailed, ...kinds].join(", ")})`,
      name: t.crawl(crawlName(crawl)),
      state: t.crawlFailed,
      level: isUnattended(crawl) ? "crawl-failed" : "single-crawl-failed",
      reason: cause === "" ? undefined : inEnglish(cause),
      nextStep: stepAt("/crawls", t.crawlStep),
    };
  });
  const nextStep = stepAt("/crawls/sessions", t.sessionStep);
  const unusable = sessions
    .filter(({ condition }) => condition !== "usable")
    .map(
      ({ name }): StateItem => ({
        name: t.session(name),
        state: t.sessionUnusable,
        level: "site-login-unusable",
        nextStep,
      }),
    );
  return [...failed, ...unusable];
};
