/**
 * Reports the sites that need a curator because crawls keep finding trouble, such as a site that has moved or is unreachable.
 * All of them share one entry in the staff's list of decisions, and one notification. They are not in the archive's list of
 * problems.
 */

import { hash } from "node:crypto";
import type { SiteHistories } from "../../../../archive/collections/site-histories.ts";
import type { SiteRuns } from "../../../../collect/site-care/site-runs.ts";
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import { SITE_STATES } from "../../../../model/sites/site-history.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import type { DecisionSource } from "../../../operate/decisions/decision.ts";
import { notesPath } from "../../../read/site-list/paths.ts";
import { SITE_CARE_TEXTS } from "./evidence-items.ts";

/**
 * While other sites are still being crawled, the notification about sites in trouble is held back, so that one message covers
 * them all. It is held back for at most this long.
 */
const GATHER_MS = 6 * 3_600_000;

interface Needs {
  readonly siteRuns: Pick<SiteRuns, "sites" | "active">;
  readonly siteHistories: SiteHistories;
}

type WaitingSite = SiteRecord & { readonly status: SiteStatus };

const attentionPath = (collection: string): string => `${notesPath(collection)}&state=attention`;

function waitingSites({ siteRuns, siteHistories }: Needs): readonly WaitingSite[] {
  return siteRuns.sites().flatMap((site) => {
    const status = siteHistories.of(site).sinceMs === undefined ? undefined : siteHistories.statusOf(site);
    return status?.needsPerson === true ? { ...site, status } : [];
  });
}

function countsByState(sites: readonly WaitingSite[], language: Language): string {
  const { states } = SITE_CARE_TEXTS[language];
  const byState = Map.groupBy(sites, ({ status }) => status.state);
  return SITE_STATES.filter((state) => byState.has(state))
    .map((state) => `${states[state]}: ${byState.get(state)?.length}`)
    .join(", ");
}

export const siteDecisions: DecisionSource<Needs> = (needs, { language, nameOf }) => {
  const t = SITE_CARE_TEXTS[language].decision;
  const sites = waitingSites(needs);
  if (sites[0] === undefined) return [];
  const details = [...Map.groupBy(sites, ({ collection }) => collection)].map(
    ([name, own]) => html`<a href="${attentionPath(name)}">${nameOf(name)}</a> (${countsByState(own, language)})`,
  );
  const texts = { subject: t.subject, happened: t.happened(sites.length), follows: t.follows, details };
  return [{ kind: "sites", path: attentionPath(sites[0].collection), ...texts, choices: [], needsPage: true }];
};

/**
 * Returns one notification if sites have trouble that has not been announced yet. It gives only counts and names no site,
 * because a collection may be private.
 */
export function siteNotices(needs: Needs, nowMs: number) {
  const { siteHistories, siteRuns } = needs;
  const sites = waitingSites(needs);
  const fresh = sites.filter((site) => siteHistories.of(site).announced !== site.status.state);
  const isOverdue = fresh.some(({ status }) => (status.lastRun?.endedMs ?? 0) + GATHER_MS <= nowMs);
  const isCrawling = siteRuns.active().some(({ obstacle, trialId }) => obstacle === undefined && trialId === undefined);
  if (fresh.length === 0 || (isCrawling && !isOverdue)) return [];
  const found = fresh.map(({ collection, address, status }) => [collection, address, status.state, status.sinceMs]);
  const notice = {
    event: "sites-need-attention",
    key: `sites ${hash("sha256", JSON.stringify(found))}`,
    text: `${SITE_CARE_TEXTS.en.decision.happened(sites.length)} ${countsByState(sites, "en")}`,
    settle: async (): Promise<void> => {
      await siteHistories.update(fresh, (history, { status }) =>
        history.sinceMs === status.sinceMs ? { ...history, announced: status.state } : history,
      );
    },
  } as const;
  return [notice];
}
