/** The parts with which the pages of trials, sites and crawls show a trial. Pure. */
import type { CrawlObstacle } from "../../../collect/crawl/crawl-service.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { formTokenField, joined, stateMark } from "../../../web/ui/elements.ts";
import { checkbox, hiddenFields } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { checkPath, pagePath } from "../../../web/ui/paths.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import { evidenceOf, SITE_CARE_TEXTS } from "../sites/care/evidence-items.ts";
import { addressPath } from "../sites/records/paths.ts";
import type { TrialAction } from "./limits.ts";
import { TRIALS_PATH } from "./paths.ts";
import type { TrialView } from "./schemas.ts";

export const TRIAL_TEXTS = catalog("trials");
const ADDRESS_TEXTS = catalog("siteAddress");

/** Its field is `trial`, with the value `true`. */
export function trialCheckbox(isTicked: boolean, language: Language): Html {
  const t = TRIAL_TEXTS[language];
  return checkbox("trial", t.tryFirst, isTicked, t.tryFirstHint);
}

export function trialMark({ stage, state }: TrialView, language: Language): Html {
  const t = TRIAL_TEXTS[language];
  if (stage === "running") return stateMark("active", t.stages.running);
  if (stage !== "ready" || state === undefined) return html`<span class="mark">${t.stages[stage]}</span>`;
  const level = state === "fine" ? "good" : state === "incomplete" ? "partial" : "attention";
  return stateMark(level, t.verdict(SITE_CARE_TEXTS[language].states[state]));
}

function evidence({ stage, cause, run, pages, obstacle }: TrialView, language: Language) {
  const { obstacles } = CRAWL_TEXTS[language];
  if (obstacle !== undefined) return obstacles[obstacle.kind as CrawlObstacle["kind"]](obstacle.subject);
  if (run !== undefined) return evidenceOf({ ...(cause && { cause }), lastRun: run }, language);
  return stage === "queued" || pages === 0 ? undefined : TRIAL_TEXTS[language].pages(pages);
}

/** What the trial has found, and the links to its start page. */
export function trialVerdict(trial: TrialView, language: Language): Html {
  const t = TRIAL_TEXTS[language];
  const { id = "", start, stage } = trial;
  const remark = stage === "discarded" ? t.staysOnTrial : trial.isHeld ? t.held : undefined;
  const facts = joined([evidence(trial, language), remark], " ");
  const links =
    start &&
    html`<p class="facts"><a href="${pagePath(id, start.timestamp, start.url)}">${t.open}</a> · <a href="${checkPath(id, start.timestamp, start.url)}">${t.check}</a></p>`;
  return html`<p>${trialMark(trial, language)}</p><p class="facts site-evidence">${facts}</p>${links}`;
}

type TrialResponse = TrialAction | "address";

export function trialButtons(
  actions: readonly TrialAction[],
  language: Language,
  main: TrialResponse = "keep",
): readonly Html[] {
  const classes = { keep: "minor", discard: "minor danger", start: "minor" };
  return actions.map(
    (action) =>
      html`<button class="${action === main ? "" : classes[action]}" name="do" value="${action}">${TRIAL_TEXTS[language].actions[action]}</button>`,
  );
}

const ACTIONS: Readonly<Record<TrialView["stage"], readonly TrialAction[]>> = {
  queued: ["discard"],
  running: ["discard"],
  ready: ["keep", "discard", "start"],
  discarded: ["start"],
};

const isNewSite = ({ kind, isOnTrial }: TrialView): boolean => kind === "site" && isOnTrial;

/** A new site that was not found usually has a wrong address. Other failed trials need other settings, and another try. */
function usualResponse(trial: TrialView): TrialResponse {
  const { stage, state, cause } = trial;
  if (stage !== "ready") return "keep";
  if (state === undefined || state === "blocked") return "start";
  const isGood = state === "fine" || state === "incomplete";
  if (isNewSite(trial) && (!isGood || cause === "menu-left-out")) return "address";
  if (state === "replaced") return "discard";
  return isGood ? "keep" : "start";
}

/** The box on the page of a site or crawl that has a trial. */
export function trialSection(trial: TrialView | undefined, formToken: string, language: Language): Html | undefined {
  if (trial === undefined) return undefined;
  const t = TRIAL_TEXTS[language];
  const { collection, name, stage, expiresMs } = trial;
  const expiry = expiresMs && t.expires(FORMATS[language].date(new Date(expiresMs).toISOString()));
  const usual = usualResponse(trial);
  const actions = ACTIONS[stage].toSorted((one, other) => Number(other === usual) - Number(one === usual));
  const buttons = trialButtons(actions, language, usual);
  const moving = isNewSite(trial)
    ? html`<a class="${usual === "address" ? "button" : "button minor"}" href="${addressPath(collection, name)}">${ADDRESS_TEXTS[language].title}</a>`
    : undefined;
  return html`<section class="trial" aria-label="${t.one}">${trialVerdict(trial, language)}${stage === "discarded" ? undefined : html`<p>${t.explanation} ${expiry}</p>`}
<form class="actions" method="post" action="${TRIALS_PATH}">${formTokenField(formToken)}${hiddenFields({ collection, name })}${usual === "address" ? [moving, buttons] : [buttons, moving]}</form></section>`;
}
