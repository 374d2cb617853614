/** The part of a peer's page that tests the connection. Pure. */

import type { CheckProblem, PeerCheck, StepResult } from "../../../model/peers/peer-check-result.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { formTokenField, urlText } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";

const TEXTS = catalog("peerCheck");
const LEVELS = { ok: "good", warning: "waiting", failed: "attention" } as const;

export interface CheckSection {
  readonly nodeId: string;
  readonly formToken: string;
  /** Absent until the administrator asks for it. */
  readonly check?: PeerCheck | undefined;
}

export function checkSection({ nodeId, formToken, check }: CheckSection, language: Language): Html {
  const t = TEXTS[language];
  return html`<section id="check"><h2>${t.heading}</h2>${check === undefined ? html`<p class="hint">${t.hint}</p>` : report(check, language)}
<form method="post" action="/peer/check#check">${formTokenField(formToken)}<input type="hidden" name="nodeId" value="${nodeId}"><p class="actions"><button class="minor">${check === undefined ? t.start : t.again}</button></p></form></section>`;
}

function report({ route, routes, steps, problems }: PeerCheck, language: Language): Html {
  const t = TEXTS[language];
  const lists = routes.map(
    ({ route: kind, endpoint, steps: ofRoute }) =>
      html`<h3>${t.routes[kind]}</h3>${endpoint && html`<p>${urlText(endpoint)}</p>`}${stepList(ofRoute, language)}`,
  );
  return html`<p role="status"><b>${route === undefined ? t.notConnected : t.connected(t.routes[route])}</b></p>
${problems.map((problem) => problemNotice(problem, language))}${lists}
${steps.length === 0 ? undefined : html`<h3>${t.allRoutes}</h3>${stepList(steps, language)}`}`;
}

function problemNotice({ result, step, side, code, detail }: CheckProblem, language: Language): Html {
  const t = TEXTS[language];
  return html`<p class="notice"><b>${t.results[result]}: ${t.steps[step]}, ${t.sides[side]}.</b> <span class="url">${inEnglish(detail)}</span><br>${t.remedies[code]}</p>`;
}

function stepList(steps: readonly StepResult[], language: Language): Html {
  const t = TEXTS[language];
  const items = steps.map(
    ({ step, result, detail }) =>
      html`<li><b>${t.steps[step]}</b> <span class="mark ${LEVELS[result]}">${t.results[result]}</span> <span class="facts url">${inEnglish(detail)}</span></li>`,
  );
  return html`<ol class="plain">${items}</ol>`;
}
