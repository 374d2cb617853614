/** The report about the sites of a collection, as a page that prints without its controls. Pure. */
import type { StoredAmount } from "../../../../archive/services/site-list.ts";
import { parseSite } from "../../../../contract/collections/site-address.ts";
import { LOSSES, type Loss, lossOf } from "../../../../model/sites/reported-losses.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { errorNotice, table, urlText } from "../../../../web/ui/elements.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { shownName } from "../../../../web/ui/slots.ts";
import { findingOf } from "../../../federate/copies/map-items.ts";
import { SITE_REPORT_PATH, siteReportPath } from "../../../read/site-list/paths.ts";
import { SITE_TEXTS, shownAddress } from "../../../read/site-list/site-items.ts";
import { trail } from "../../../read/site-list/site-page.ts";
import { SITE_CARE_TEXTS } from "../care/evidence-items.ts";
import type { ReportedSite, SiteReport } from "./schemas.ts";

const TEXTS = catalog("siteReport");

const dayText = (day: string, language: Language): string => FORMATS[language].day(day.replaceAll("-", ""));

export function siteReportPage(report: SiteReport, language: Language, isPeriodRefused = false): string {
  const t = TEXTS[language];
  const { number, size, day } = FORMATS[language];
  const { collection, from, to, total } = report;
  const figure = (label: string, value: string) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`;
  const main = html`<div class="site-report">${trail(report, language)}<h1>${t.title}: ${shownName(collection)}</h1>
<p>${t.period(dayText(from, language), dayText(to, language))}</p>
${errorNotice(isPeriodRefused ? t.invalidPeriod : undefined)}${periodForm(report, language)}
${report.isUpdating ? html`<p class="notice">${t.updating}</p>` : undefined}
<dl class="site-facts">${figure(t.sites, number(report.sites.length))}${figure(t.added, number(report.added))}${LOSSES.map((loss) => figure(lossName(loss, language), number(report[loss])))}${figure(t.captures, number(total.captures))}${figure(t.bytes, size(total.bytes))}</dl>
${LOSSES.map((loss) => lostSites(report, loss, language))}
<h2>${t.copies(day(report.created))}</h2>${copiesOf(report, language)}
<h2>${t.bySite}</h2>${amounts(report, language)}<p class="hint">${t.method}</p></div>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function periodForm({ collection, from, to, created }: SiteReport, language: Language): Html {
  const t = TEXTS[language];
  const lastYear = String(Number(created.slice(0, 4)) - 1);
  return html`<form class="site-period" action="${SITE_REPORT_PATH}"><input type="hidden" name="collection" value="${collection}">
<p><label for="from">${t.from}</label><input id="from" name="from" type="date" value="${from}"></p>
<p><label for="to">${t.to}</label><input id="to" name="to" type="date" value="${to}"></p>
<button class="minor">${t.show}</button><a href="${siteReportPath(collection)}&amp;to=${lastYear}">${t.lastYear}</a>
<a href="/api/v1/collections/${collection}/site-report.csv?from=${from}&amp;to=${to}">${t.csv}</a></form>`;
}

function nameCell({ title, address, continuesAt }: ReportedSite, language: Language): Html {
  const shown = urlText(shownAddress(parseSite(address).site ?? { host: address }));
  return html`<td><bdi>${title || shown}</bdi>${title && html`<br><span class="facts">${shown}</span>`}${continuesAt && html`<br><span class="facts">${SITE_TEXTS[language].site.continuesAt} ${urlText(continuesAt)}</span>`}</td>`;
}

const lossName = (loss: Loss, language: Language): string => TEXTS[language][loss === "disappeared" ? "gone" : loss];

function lostSites({ sites }: SiteReport, loss: Loss, language: Language): Html | undefined {
  const t = TEXTS[language];
  const { states } = SITE_CARE_TEXTS[language];
  const rows = sites
    .filter((site) => lossOf(site) === loss)
    .flatMap(({ goneSince, ...site }) =>
      goneSince
        ? html`<tr>${nameCell(site, language)}<td>${states[site.state]}</td><td>${dayText(goneSince, language)}</td></tr>`
        : [],
    );
  const name = lossName(loss, language);
  return rows.length === 0 ? undefined : html`<h2>${name}</h2>${table(name, [t.site, t.state, t.since], rows)}`;
}

function copiesOf({ copies }: SiteReport, language: Language): Html {
  const t = TEXTS[language];
  const { number, size } = FORMATS[language];
  if (copies === undefined) return html`<p>${t.forAdministrators}</p>`;
  const rows = copies.holders.map(
    ({ name, isSelf, files, bytes }) =>
      html`<tr><td><bdi>${isSelf ? t.self : name}</bdi></td><td>${number(files)}</td><td>${size(bytes)}</td></tr>`,
  );
  return html`<p>${findingOf(copies.summary, language)} ${t.verifiedHint}</p>${table(t.holder, [t.holder, t.verified, t.size], rows)}`;
}

function amounts({ sites, other }: SiteReport, language: Language): Html {
  const t = TEXTS[language];
  const { number, size } = FORMATS[language];
  const row = (name: Html, { captures, bytes }: StoredAmount, addedOn?: string) =>
    html`<tr>${name}<td>${number(captures)}</td><td>${size(bytes)}</td><td>${addedOn && dayText(addedOn, language)}</td></tr>`;
  const rows = [
    ...sites.map((site) => row(nameCell(site, language), site, site.addedOn)),
    row(html`<td>${t.other}</td>`, other),
  ];
  return table(t.bySite, [t.site, t.captures, t.bytes, t.addedOn], rows);
}
