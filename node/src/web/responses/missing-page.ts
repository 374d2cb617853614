/** The page that is shown in place of one that is not archived. It never redirects to the live web. */

import type { FastifyReply } from "fastify";
import { archivedPath, isViewOfArchives, PEER_ARCHIVES } from "../../contract/collections/replay-path.ts";
import { linkTo } from "../links.ts";
import { languageOf } from "../requests/language.ts";
import { Html, html } from "../ui/html.ts";
import { LANGUAGE_ATTRIBUTES, type Language } from "../ui/language.ts";
import { isIncomplete, missingNotice, type WithMissing } from "../ui/missing-archives.ts";
import { calendarPath } from "../ui/paths.ts";
import { missingHeadings, PROBLEM_TEXTS, searchOffer } from "../ui/problem-page.ts";

export interface MissingPage extends WithMissing {
  readonly collection: string;
  /** 1 to 14 digits. */
  readonly timestamp: string;
  readonly url: string;
  /** What precedes the paths of the archive's own pages. */
  readonly archive: string;
  /** The view in which the reader can look next. */
  readonly wider: string | undefined;
}

/** Reports the page's location to the parent frame, as archived pages do. */
export const REPORT_SCRIPT = new Html(
  '<script>const p=JSON.parse(document.body.dataset.page);if(parent!==window)parent.postMessage({archivestream:"page",...p,title:document.title},"*")</script>',
);
const POLICY =
  "sandbox allow-downloads allow-popups allow-popups-to-escape-sandbox allow-scripts; default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'";

/** Sends a page of the archive in the place of an archived one. */
export function sendInSandbox(reply: FastifyReply, page: string): FastifyReply {
  return reply
    .type("text/html; charset=utf-8")
    .header("Content-Security-Policy", POLICY)
    .header("Referrer-Policy", "no-referrer")
    .header("Cache-Control", "no-store")
    .send(page);
}

export function sendMissingPage(reply: FastifyReply, missing: Omit<MissingPage, "archive">): FastifyReply {
  const page = missingPage({ ...missing, archive: linkTo(reply.request, "") }, languageOf(reply.request));
  return sendInSandbox(reply.code(404), page);
}

export function missingPage(page: MissingPage, language: Language): string {
  const { collection, timestamp, url, archive, missing, wider } = page;
  const { title, heading } = missingHeadings(page, language);
  const t = PROBLEM_TEXTS[language].notArchived;
  const elsewhere = wider && archive + archivedPath(wider, `${timestamp}mp_`, url);
  // After a restricted redirect, the toolbar is still in the view of all archives, and would look the address up there.
  const report = collection === PEER_ARCHIVES ? undefined : REPORT_SCRIPT;
  return html`<!doctype html>
<html ${LANGUAGE_ATTRIBUTES[language]}>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>html{background:Canvas}body{font:1rem/1.5 system-ui,sans-serif;max-width:42rem;margin:3rem auto;padding:0 1rem;overflow-wrap:anywhere}</style>
<body data-page="${JSON.stringify({ collection, url, timestamp })}">
<h1>${heading}</h1>
<p>${isViewOfArchives(collection) || isIncomplete(page) ? t.nowhere(html`<b>${url}</b>`) : t.notHere(html`<b>${url}</b>`)}</p>
${missingNotice({ missing }, language)}${searchOffer(page, language)}
<p><a href="${archive}${calendarPath(collection, url)}" target="_blank">${t.captures}</a></p>${elsewhere && html`\n<p><a href="${elsewhere}">${t.everywhere}</a></p>`}
${report}
</html>
`.text;
}
