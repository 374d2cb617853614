/** The files and exports of a collection, for staff and researchers. Pure. */

import type { BlobInfo } from "../../../archive/archive.ts";
import type { OmissionList } from "../../../archive/services/omission-service.ts";
import type { HollowSummary } from "../../../archive/services/revisit-service.ts";
import { type FileOrigin, listedName } from "../../../model/files/file-origin.ts";
import { joined, table } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { filesPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { hollowSection } from "../../curate/files/hollow-revisits/hollow-items.ts";
import { tagList, tagsPath } from "../../curate/tags/pages.ts";
import { collectionExports } from "../exports/export-items.ts";
import { omissionSection } from "../search/omissions/omission-items.ts";
import { originText } from "./origin-items.ts";
import { type CollectionHead, collectionHead, TEXTS } from "./pages.ts";

interface ListedFile extends BlobInfo {
  readonly tags: readonly string[];
  readonly origin: FileOrigin;
  /** It has withdrawn pages, so the reader may not download it. */
  readonly isRestricted: boolean;
}

export interface FilesPage extends CollectionHead {
  /** Newest first. Absent if the reader may not download whole files. */
  readonly files: readonly ListedFile[] | undefined;
  /** The reader may download the whole collection. */
  readonly hasPackage?: boolean;
  /** Cursor of the next page of the list. */
  readonly next: string | undefined;
  /** Rows that the reader may export; absent: all. */
  readonly exportRows: number | undefined;
  readonly isFirst: boolean;
  /** Only for administrators. */
  readonly omissions?: OmissionList | undefined;
  readonly hollow?: HollowSummary | undefined;
}

export function filesPage(page: FilesPage, language: Language): string {
  const t = TEXTS[language];
  const { name, totals, files } = page;
  const main = html`${collectionHead(page, "files", language)}
${totals?.captures === 0 ? undefined : collectionExports(name, page.exportRows, language)}
${files === undefined ? html`<p class="empty">${t.noDownloads}</p>` : fileList(page, files, language)}
${page.hollow && hollowSection(name, page.hollow, language)}
${page.omissions && omissionSection(name, page.omissions, language)}`;
  const title = html`${t.filesAndExports}: ${shownName(name)}`;
  return pageOf({ language, title, main, query: "", collections: [name] });
}

function fileList(page: FilesPage, files: readonly ListedFile[], language: Language): Html {
  const t = TEXTS[language];
  if (files.length === 0) return html`<p class="empty">${page.isFirst ? t.noFiles : t.noMoreFiles}</p>`;
  const { file, received, captures, size, state, actions } = t.columns;
  const headings = [file, received, captures, size, state, ...(page.isWritable ? [actions] : [])];
  const rows = files.map((each) => fileRow(page, each, language));
  return html`<section aria-labelledby="files"><h2 id="files">${t.files}</h2>
<p>${page.hasPackage ? html`<a href="/api/v1/collections/${page.name}/wacz" download>${t.downloadAll}</a>` : t.someDownloads}</p>
${table(t.files, headings, rows)}
${paging(page, language)}</section>`;
}

function paging({ name, next, isFirst }: FilesPage, language: Language): Html | undefined {
  if (isFirst && next === undefined) return undefined;
  const t = TEXTS[language];
  const path = filesPath(name);
  return html`<nav class="paging" aria-label="${t.paging}">
${isFirst ? undefined : html`<a href="${path}#files">← ${t.newest}</a>`}
${next === undefined ? undefined : html`<a rel="next" href="${path}&amp;after=${next}#files">${t.older} →</a>`}</nav>`;
}

function fileRow(page: FilesPage, file: ListedFile, language: Language): Html {
  const { name, isWritable, isManageable, peerName } = page;
  const t = TEXTS[language];
  const { date, number, size } = FORMATS[language];
  const { hash, filename, state, reason, damagedRanges } = file;
  const status = [
    t.states[state],
    damagedRanges > 0 ? t.damagedParts(damagedRanges) : undefined,
    reason === undefined ? undefined : inEnglish(reason),
  ];
  const actions = [
    html`<a href="${tagsPath(name, { file: hash })}">${t.tags}</a>`,
    isManageable ? html`<a href="/withdraw?collection=${name}&amp;hash=${hash}">${t.withdraw}</a>` : undefined,
  ];
  const label = listedName(filename ?? `${hash.slice(0, 16)}…`, file.origin);
  const link = html`<a href="/api/v1/collections/${name}/warcs/${hash}/content" download title="SHA-256 ${hash}">${label}</a>`;
  return html`<tr><td class="url">${file.isRestricted ? label : link}${tagList(name, file.tags, language)}</td>
<td>${date(file.receivedAt)}<br><span class="facts">${file.inPlaceAt === undefined ? originText(file.origin, peerName, language) : t.origins.inPlace(file.inPlaceAt)}</span></td><td>${number(file.captures)}</td><td class="nowrap">${size(file.size)}</td>
<td class="${state}">${joined(status)}</td>${isWritable ? html`<td class="nowrap">${joined(actions)}</td>` : undefined}</tr>`;
}
