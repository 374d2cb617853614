/** The card that stands for a PDF or office file in a sandbox, where browsers show an error or nothing. */

import { unescape as decoded } from "node:querystring";
import type { FastifyReply } from "fastify";
import { isDocument, isUnreadDocument } from "../../../archive/captures/document-formats.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { archivedPath } from "../../../contract/collections/replay-path.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { isTruncated } from "../../../model/captures/truncation.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { DOCUMENT_SUFFIXES } from "../../../protocol/file-suffixes.ts";
import { linkTo } from "../../../web/links.ts";
import { languageOf } from "../../../web/requests/language.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { REPORT_SCRIPT, sendInSandbox } from "../../../web/responses/missing-page.ts";
import { requireStillShown } from "../../../web/responses/send-capture.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { html } from "../../../web/ui/html.ts";
import { LANGUAGE_ATTRIBUTES } from "../../../web/ui/language.ts";
import { typeName } from "../search/type-items.ts";

const TEXTS = catalog("replay");
/** The title is read from the file, within these limits and for one card at a time. Otherwise the card has the file's name. */
const TITLE_LIMITS = { bytes: 16 * 1024 ** 2, waitMs: 3_000, readMs: 30_000 };
const READING = new Semaphore();

const nameOf = (url: string): string => URL.parse(url)?.pathname.split("/").at(-1) ?? "";

/** @returns `undefined` unless the capture is a document. Some servers give all files the same type. */
export function documentTypeOf({ url, headers }: Pick<RawCapture, "url" | "headers">): string | undefined {
  const type = (fieldOf(headers, "content-type") ?? "").split(";", 1)[0]?.trim().toLowerCase() ?? "";
  if (isDocument(type) || isUnreadDocument(type)) return type;
  const suffix = /\.(\w+)$/.exec(nameOf(url))?.[1]?.toLowerCase() ?? "";
  return /\/octet-stream$/.test(type) ? DOCUMENT_SUFFIXES.get(suffix) : undefined;
}

interface ShownDocument {
  readonly view: ViewReader;
  readonly capture: RawCapture;
  /** It is not embedded in an archived page. */
  readonly isPage: boolean;
}

export async function sendDocumentCard(
  reply: FastifyReply,
  { view, capture, isPage }: ShownDocument,
): Promise<FastifyReply> {
  await capture[Symbol.asyncDispose]();
  const { request } = reply;
  const language = languageOf(request);
  const [t, { size, day }] = [TEXTS[language], FORMATS[language]];
  const { url, timestamp, length, heldBy } = capture;
  const isRead = isPage && heldBy === undefined && (length ?? 0) <= TITLE_LIMITS.bytes;
  const waiting = deadlineSignal(request, TITLE_LIMITS.waitMs);
  const read = isRead ? await untilAborted(titleOf(view, capture), waiting) : undefined;
  await requireStillShown(request, capture);
  const title = read || decoded(nameOf(url)) || url;
  const facts = [
    typeName(documentTypeOf(capture) ?? "", language),
    length === undefined || fieldOf(capture.headers, "content-encoding") !== undefined ? undefined : size(length),
    `${t.archived} ${day(timestamp)}`,
    isTruncated(capture) ? t.truncated : undefined,
  ];
  const report = { collection: view.name, url, timestamp: capture.insteadOf?.timestamp ?? timestamp };
  const card = html`<!doctype html>
<html ${LANGUAGE_ATTRIBUTES[language]}>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>html{background:Canvas}body{font:1rem/1.5 system-ui,sans-serif;max-width:42rem;margin:clamp(.5rem,20vh - 3rem,3rem) auto;padding:0 1rem;overflow-wrap:anywhere}
h1{margin:0;font-size:clamp(1rem,5vh,1.5rem);line-height:1.3}p{margin:.5em 0}a{display:inline-block;padding:.4em 1em;border-radius:.4em;background:#1f5f8b;color:#fff;font-weight:600;text-decoration:none}</style>
<body data-page="${JSON.stringify(report)}">
<h1 dir="auto">${title}</h1>
<p><a href="${linkTo(request, archivedPath(view.name, `${timestamp}dl_`, url))}">${t.download}</a></p>
<p>${joined(facts, " · ")}<br><small>${url}</small></p>
${isPage ? REPORT_SCRIPT : undefined}
</html>
`;
  return sendInSandbox(reply, card.text);
}

/** It outlasts its request, so that the next one finds the text in the cache. */
async function titleOf(view: ViewReader, { url, timestamp }: RawCapture): Promise<string | undefined> {
  using turn = READING.tryAcquire();
  const reading = turn && view.text({ url, timestamp }, AbortSignal.timeout(TITLE_LIMITS.readMs));
  const text = await reading?.catch(() => undefined);
  return typeof text === "object" ? text.title : undefined;
}

/** The same capture, for browsers to save under its recorded name. */
export function asDownload(capture: RawCapture): RawCapture {
  const parameters = /;.*/s.exec(fieldOf(capture.headers, "content-disposition") ?? "")?.[0] ?? "";
  const others = capture.headers.filter(([name]) => name.toLowerCase() !== "content-disposition");
  return { ...capture, headers: [...others, ["Content-Disposition", `attachment${parameters}`]] };
}

export const isAttachment = ({ headers }: RawCapture): boolean =>
  /^attachment/i.test(fieldOf(headers, "content-disposition") ?? "");
