/** Crawls that captured nothing, missed seeds or are held, and site logins that no longer work. */
import type { CrawlLifecycle } from "../../../collect/crawl/lifecycle/crawl-lifecycle.ts";
import { failureCause } from "../../../collect/crawl/lifecycle/failed-crawls.ts";
import { namedSeeds } from "../../../collect/crawl/report/crawl-report.ts";
import { crawlName, hasFailed, isUnattended } from "../../../model/crawls/crawl-requests.ts";
import { inEnglish } from "../../../web/ui/language.ts";
import { STATE_TEXTS, type StateItem, stepAt } from "../../operate/status/archive-state.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { CRAWL_TEXTS, crawlPath } from "./pages.ts";

export const crawlProblems: ProblemSource<{ readonly crawls: CrawlLifecycle }> = async ({ crawls }, { language }) => {
  const t = STATE_TEXTS[language].tasks;
  const [listed, sessions] = await Promise.all([crawls.all(), crawls.sessions.list()]);
  // A trial shows its result where it is decided.
  const all = listed.filter(({ trialId }) => trialId === undefined);
  const failed = all.filter(hasFailed).map((crawl): StateItem => {
    const cause = failureCause(crawl);
    const kinds = (crawl.report?.problems ?? []).map(({ kind }) => kind);
    return {
      sharedText: `${t.crawl(crawl.id)} (${[t.crawlFailed, ...kinds].join(", ")})`,
      name: t.crawl(crawlName(crawl)),
      path: crawlPath(crawl.id),
      state: t.crawlFailed,
      level: isUnattended(crawl) ? "crawl-failed" : "single-crawl-failed",
      reason: cause === "" ? undefined : inEnglish(cause),
      nextStep: stepAt("/crawls", t.crawlStep),
    };
  });
  const missed = all.flatMap((crawl): readonly StateItem[] => {
    const seeds = crawl.report?.seedsWithoutPage;
    const isHalted = crawl.isOver || crawl.obstacle?.kind === "quota";
    // A person who stops a crawl expects the gap, and the peers of a shared crawl may fill it.
    const isExpected = !isHalted || crawl.state === "stopped" || crawl.settings.share !== undefined;
    if (seeds === undefined || isExpected || hasFailed(crawl)) return [];
    const state = CRAWL_TEXTS[language].seedsWithoutPage(seeds.count);
    return [
      {
        sharedText: `${t.crawl(crawl.id)} (${state})`,
        name: t.crawl(crawlName(crawl)),
        path: crawlPath(crawl.id),
        state,
        level: "crawl-seeds-missed",
        reason: inEnglish(namedSeeds(seeds)),
        nextStep: stepAt(crawlPath(crawl.id), t.crawlStep),
      },
    ];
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
  const held = listed.flatMap((crawl): readonly StateItem[] => {
    const { hold, isOver, nextMs, settings } = crawl;
    // The list of decisions has the trial of one that will not run again.
    const willRun = settings.trial !== true && (!isOver || nextMs !== undefined || crawl.owner !== "user");
    if (hold === undefined || !(hold.hasPublished || willRun)) return [];
    const state = hold.hasPublished ? t.loginPublished : t.loginHeld;
    return [
      {
        sharedText: `${t.crawl(crawl.id)} (${state})`,
        name: t.crawl(crawlName(crawl)),
        path: crawlPath(crawl.id),
        state,
        level: hold.hasPublished ? "login-pages-published" : "login-crawl-held",
        nextStep: stepAt(crawlPath(crawl.id), t.loginStep),
      },
    ];
  });
  return [...failed, ...missed, ...held, ...unusable];
};
