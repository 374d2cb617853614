/**
 * The settings of a crawl: forms for one that a user created, and the YAML of one that the configuration defines. Pure.
 */

import type { CrawlChange, CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import { stepName } from "../../../contract/reports/step-texts.ts";
import { CAPTURE_BOUNDS, CAPTURE_SWITCHES, namedCaptureOptions } from "../../../contract/settings/capture-options.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import { formTokenField, minorButtonClass } from "../../../web/ui/elements.ts";
import type { FormValues } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { collectionPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";
import { seedsToSitesForm } from "../sites/table/crawl-forms.ts";
import { exclusionsField, scheduleFields, scheduleValues } from "./forms.ts";
import { CRAWL_TEXTS, crawlPath, editCrawlPath } from "./pages.ts";

export interface CrawlSettingsPart {
  readonly crawl: CrawlStatus;
  /** Who manages the configuration. */
  readonly owner: CollectionOwner;
  /** Whether the user could have created this crawl. Others may only pause and stop it. */
  readonly mayRun: boolean;
  /** Whether its seeds can join the list of sites. */
  readonly canBecomeSites: boolean;
  readonly formToken: string;
  /** What was entered in a form that was refused. */
  readonly entered?: FormValues | undefined;
}

const SHOWN_SEEDS = 10;

export function crawlSettings(part: CrawlSettingsPart, language: Language): Html {
  const t = CRAWL_TEXTS[language].crawl;
  const { crawl, owner, mayRun } = part;
  const editing = (status: CrawlStatus) => (mayRun ? forms(status, part, language) : html`<p>${t.restricted}</p>`);
  return html`<section aria-labelledby="settings"><h2 id="settings">${t.settings}</h2>${overview(crawl.settings, language)}
${crawl.owner === "user" ? editing(crawl) : definition(crawl.settings, owner, language)}</section>`;
}

function overview(settings: CrawlConfig, language: Language): Html {
  const { crawl: t, form: labels, scopes, moreSeeds } = CRAWL_TEXTS[language];
  const { seeds, scope, collection, limits, browser, session } = settings;
  const row = (label: string, value: Part) =>
    value === undefined ? undefined : html`<dt>${label}</dt><dd>${value}</dd>`;
  const withBrowser = settings.interact === false ? t.withoutControls : t.yes;
  const shortList = (items: readonly string[]) => [
    items.slice(0, SHOWN_SEEDS).map((item) => html`<div>${item}</div>`),
    items.length > SHOWN_SEEDS ? moreSeeds(items.length - SHOWN_SEEDS) : undefined,
  ];
  return html`<dl class="crawl-settings">${[
    row(labels.seeds, seeds.length === 0 ? undefined : shortList(seeds)),
    row(labels.scope, scopes[scope]),
    row(labels.collection, html`<a href="${collectionPath(collection)}">${shownName(collection)}</a>`),
    CAPTURE_BOUNDS.map((name) => row(labels[name], settings[name])),
    CAPTURE_SWITCHES.map((name) => row(t[name], settings[name] === true ? t.yes : undefined)),
    row(t.limits, t.allLimits(limits.pages, limits.bytes, FORMATS[language].duration(limits.seconds))),
    row(t.browser, browser === true ? withBrowser : t.no),
    row(
      labels.readOnlyPosts,
      settings.readOnlyPosts?.map((url) => html`<div>${url}</div>`),
    ),
    row(
      labels.steps,
      settings.steps?.flatMap((group) => group.do.map((step) => html`<div>${stepName(step)}</div>`)),
    ),
    row(labels.ignoreRobots, settings.ignoreRobots?.length ? shortList(settings.ignoreRobots) : undefined),
    row(labels.session, session),
    row(t.publish, settings.publish === true ? t.isPublished : undefined),
    row(labels.proxy, settings.proxy?.url),
  ]}</dl>`;
}

/** Of the forms that change one setting, by their action. */
export const storedValues = (settings: CrawlConfig) => ({
  exclude: { exclude: settings.exclude?.join("\n") },
  schedule: scheduleValues(settings),
});

function forms(
  crawl: CrawlStatus,
  { formToken, entered, canBecomeSites }: CrawlSettingsPart,
  language: Language,
): Html {
  const t = CRAWL_TEXTS[language].crawl;
  const stored = storedValues(crawl.settings);
  const values = { ...stored.exclude, ...stored.schedule, ...entered };
  const path = crawlPath(crawl.id);
  const form = (action: CrawlChange["action"], fields: Part, button: string, hint?: string) =>
    html`<div><form class="fields" method="post" action="${action === "delete" ? path.replace("?", `${REVIEW}?`) : path}">${formTokenField(formToken)}${fields}
<button class="${minorButtonClass(action)}" name="action" value="${action}">${button}</button>${hint && html`<p class="hint">${hint}</p>`}</form></div>`;
  return html`<p><a href="${editCrawlPath(crawl.id)}">${CRAWL_TEXTS[language].edit.title}</a></p>
<div class="crawl-columns">${form("exclude", [openedField(stored.exclude), exclusionsField(values, language)], t.saveExclusions, t.exclusionsHint)}
${form("schedule", [openedField(stored.schedule), scheduleFields(values, language)], t.saveSchedule)}
${canBecomeSites ? seedsToSitesForm(crawl, formToken, language) : undefined}
${crawl.isOver ? form("delete", undefined, t.delete, t.deleteHint) : undefined}</div>`;
}

/** Headers and steps are left out: they can hold secrets. */
function definition(settings: CrawlConfig, { kind, archive }: CollectionOwner, language: Language): Html {
  const t = CRAWL_TEXTS[language].crawl;
  const { name, collection, seeds, seedsFile, encoding, scope, schedule, browser, session, exclude } = settings;
  const { timeZone, interact, readOnlyPosts, publish, networks, suspend } = settings;
  const shownSeeds = seeds.length > 0 && seeds.length <= SHOWN_SEEDS ? seeds : undefined;
  const members = {
    collection,
    seeds: shownSeeds,
    seedsFile,
    encoding,
    scope,
    ...namedCaptureOptions(settings),
    schedule,
    timeZone,
    browser,
    interact,
    readOnlyPosts,
    session,
    publish,
    exclude,
    networks,
    suspend,
  };
  const entry = [
    `  - name: ${JSON.stringify(name)} # ${t.excerpt}`,
    ...Object.entries(members).flatMap(([key, value]) =>
      value === undefined ? [] : `    ${key}: ${JSON.stringify(value)}`,
    ),
  ];
  const isKubernetes = kind === "kubernetes";
  const yaml = isKubernetes ? ["spec:", "  crawl:", ...entry.map((line) => `  ${line}`)] : ["crawls:", ...entry];
  return html`<p>${isKubernetes ? t.inKubernetes(`kubectl edit archivenode ${archive}`) : t.inFile}</p>
<pre class="crawl-config" tabindex="0">${yaml.join("\n")}</pre>`;
}
