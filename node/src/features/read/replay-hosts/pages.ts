/** The service worker that serves the requests of archived sites, and the pages that lead to it. Pure. */

import { readFileSync } from "node:fs";
import { withoutComments } from "../../../model/replay/script-text.ts";
import { archiveUrl, type SiteSpace } from "../../../model/replay/site-host.ts";
import type { ShownSite } from "../../../web/requests/site-request.ts";
import type { Appearance } from "../../../web/ui/appearance.ts";
import { digestOf } from "../../../web/ui/assets.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { Html, html } from "../../../web/ui/html.ts";
import { LANGUAGE_ATTRIBUTES, type Language, perLanguage } from "../../../web/ui/language.ts";
import { byTag } from "../../../web/ui/replay-texts.ts";
import { REPLAY_TEXTS } from "../replay/pages.ts";

const scriptOf = (file: URL) => withoutComments(readFileSync(file, "utf8"));
const TEXTS = catalog("sites");
/** Escaped, because the worker puts them into markup. */
const WORKER_TEXTS = perLanguage((language) =>
  Object.fromEntries(Object.entries(TEXTS[language]).map(([key, text]) => [key, html`${text}`.text])),
);
const START_SCRIPT = scriptOf(new URL("./site-start.js", import.meta.url));
const RESUME_SCRIPT = scriptOf(new URL("./site-resume.js", import.meta.url));
const WORKER_SCRIPT = [
  new URL("../../../replay/sites/in-site-databases.js", import.meta.url),
  new URL("../../../replay/variants/in-page-variants.js", import.meta.url),
  new URL("./site-worker-clients.js", import.meta.url),
  new URL("./site-worker.js", import.meta.url),
]
  .map(scriptOf)
  .join("");
export const SITE_START_POLICY = `default-src 'none'; script-src ${digestOf(START_SCRIPT)} ${digestOf(RESUME_SCRIPT)}; worker-src 'self'; connect-src 'self'`;

export function siteWorkerScript(space: SiteSpace, appearance: Appearance, language: Language): string {
  const shared = space.isShared && { resumePage: siteResumePage(space, language), archive: space.archive };
  return `Object.assign(self, ${JSON.stringify({ texts: byTag(appearance, WORKER_TEXTS), shared })});\n${WORKER_SCRIPT}`;
}

/**
 * Starts the service worker, and then loads the page again.
 *
 * @param path - of the page in the site, with the query
 * @param form - names and values that were sent to the page; absent: none
 */
export function siteStartPage(
  { site, space }: ShownSite,
  path: string,
  form: readonly (readonly string[])[] | undefined,
  language: Language,
): string {
  const t = REPLAY_TEXTS[language];
  const archive = archiveUrl(space, `/${site.collection}/${site.timestamp}`);
  return html`<!doctype html>
<html ${LANGUAGE_ATTRIBUTES[language]}>
<meta charset="utf-8">
<meta name="color-scheme" content="light dark">
<title>${t.frame}</title>
<noscript><p><a href="${archive}/${site.origin}/">${t.withoutScripts}</a></p></noscript>
<script data-archive="${archive}" data-url="${site.origin + path}"${space.isShared && html` data-shared`}${form && html` data-form="${JSON.stringify(form)}"`}>${new Html(START_SCRIPT)}</script>
</html>
`.text;
}

/** For a URL of the replay host that names no site. */
export function siteResumePage(space: SiteSpace, language: Language): string {
  const t = TEXTS[language];
  return html`<!doctype html>
<html ${LANGUAGE_ATTRIBUTES[language]}>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${REPLAY_TEXTS[language].frame}</title>
<p hidden>${t.noSite} <a href="${archiveUrl(space, "/")}" target="_blank">${t.toArchive}</a></p>
<script>${new Html(RESUME_SCRIPT)}</script>
</html>
`.text;
}
