/** Writes findings as an Atom feed (RFC 4287). The same findings give the same bytes. Pure. */

import { hash } from "node:crypto";
import type { Finding, Findings } from "../../../archive/services/watch-service.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { type Language, tagOf } from "../../../web/ui/language.ts";
import { xmlText } from "../../../web/ui/xml.ts";
import { findingBody, findingTitle, limitsOf } from "./finding-items.ts";
import { capturePathOf, comparePathOf, feedPath, type Subject, subjectQuery, watchPath } from "./paths.ts";
import { feedOf, TEXTS } from "./watch-items.ts";

export interface Feed extends Omit<Findings, "isPending"> {
  readonly subject: Subject;
  /** Of a page. The ids of entries do not depend on how its address is spelled. */
  readonly urlkey: string | undefined;
  readonly archiveName: string;
  /** Precedes every path. */
  readonly origin: string;
}

const NEVER = "1970-01-01T00:00:00Z";

export function atomFeed(feed: Feed, language: Language): string {
  const { subject, findings, archiveName, origin } = feed;
  const { path, title } = feedOf(subject, language);
  const updated = findings.map(({ availableAt }) => availableAt).sort();
  return xmlText(html`<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom" xml:lang="${tagOf(language)}">
<id>${idOf([origin, feedPath(subject, "en")])}</id>
<title>${title}</title>
<subtitle>${[archiveName, TEXTS[language].ownOnly, ...limitsOf(feed, language)].join(" · ")}</subtitle>
<author><name>${archiveName}</name></author>
<updated>${updated.at(-1) ?? NEVER}</updated>
<link rel="self" type="application/atom+xml" href="${origin + path}"/>
<link rel="alternate" type="text/html" href="${origin + watchPath(subject)}"/>
${findings.map((finding) => entry(feed, finding, language))}</feed>
`);
}

/** `updated` is when the capture became available: readers would hide or skip an entry that is dated years ago. */
function entry({ subject, urlkey, origin }: Feed, finding: Finding, language: Language): Html {
  const compare = comparePathOf(finding);
  const absolute = (path: string) => origin + asUri(path);
  const ofSubject = subjectQuery({ ...subject, url: urlkey });
  return html`<entry>
<id>${idOf([ofSubject, finding.key])}</id>
<title>${findingTitle(finding, language)}</title>
<updated>${finding.availableAt}</updated>
<link rel="alternate" type="text/html" href="${absolute(capturePathOf(finding))}"/>
${compare && html`<link rel="related" type="text/html" title="${TEXTS[language].compare}" href="${absolute(compare)}"/>\n`}<content type="html">${findingBody(finding, absolute, language).text}</content>
</entry>
`;
}

/** Recorded addresses may have characters that are not valid in a link. */
function asUri(path: string): string {
  return path.toWellFormed().replace(/[^\w\-.~:/?@!$&'()*+,;=%]|%(?![0-9a-f]{2})/giu, encodeURIComponent);
}

/** A UUID of version 8 (RFC 9562) from a hash. That of an entry does not depend on the archive's address. */
function idOf(parts: readonly string[]): string {
  const hex = hash("sha256", JSON.stringify(parts));
  return `urn:uuid:${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
