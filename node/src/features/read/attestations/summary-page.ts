/** The printable summary in the ZIP file of evidence for a capture: an HTML document that needs no other file. Pure. */
import { STYLE } from "../../../web/ui/assets.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { html } from "../../../web/ui/html.ts";
import { LANGUAGE_ATTRIBUTES, type Language } from "../../../web/ui/language.ts";
import { ABOUT_TEXTS, type Fact, factList, factSections } from "./fact-items.ts";
import type { CaptureFacts } from "./schemas.ts";

export interface Issuer {
  readonly name: string;
  readonly nodeId: string;
  /** When the evidence was issued, in the format of RFC 3339. */
  readonly time: string;
}

export function summaryPage(facts: CaptureFacts, issuer: Issuer, language: Language): string {
  const t = ABOUT_TEXTS[language];
  const signers = [issuer, ...facts.holders.filter(({ state, nodeId }) => state === "same" && nodeId !== undefined)];
  const ids = signers.map(({ name = "", nodeId }): Fact => [name, html`<code>${nodeId}</code>`]);
  return html`<!doctype html>
<html ${LANGUAGE_ATTRIBUTES[language]}>
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${t.summary.title}</title>
<style>${STYLE}</style>
</head>
<body>
<main><div class="about-capture">
<h1>${t.summary.title}</h1>
<p>${t.summary.issued(html`<bdi>${issuer.name}</bdi>`, FORMATS[language].dateTime(issuer.time))}</p>
${factSections(facts, language)}
<section class="box"><h2>${t.summary.signers}</h2>${factList(ids)}
<p>${t.summary.check}</p>
<pre>archive-node evidence check FILE --node-id ID</pre></section>
</div></main>
</body>
</html>
`.text;
}
