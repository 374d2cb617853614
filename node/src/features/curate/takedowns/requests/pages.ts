/** Withdrawal requests from peers and to peers. Pure. */

import { writtenDate } from "../../../../contract/input/date-input.ts";
import type { ReceivedRequest } from "../../../../federation/withdrawals/received-requests.ts";
import type { SentRequest } from "../../../../federation/withdrawals/sent-requests.ts";
import type { WithdrawalRequest } from "../../../../protocol/withdrawal-request.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { formTokenField, joined } from "../../../../web/ui/elements.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { peerPath } from "../../../../web/ui/paths.ts";
import type { ListedDecision } from "../../../operate/decisions/decision.ts";
import { decisionItems } from "../../../operate/decisions/pages.ts";

export const TEXTS = catalog("withdrawalRequests");

export interface WithdrawalRequestsPage {
  readonly received: readonly ReceivedRequest[];
  readonly decisions: readonly ListedDecision[];
  readonly sent: readonly SentRequest[];
  readonly formToken: string;
  readonly peerName: (nodeId: string) => string;
}

export const WITHDRAWAL_REQUESTS_PATH = "/withdrawal-requests";

export function withdrawalRequestsPage(page: WithdrawalRequestsPage, language: Language): string {
  const t = TEXTS[language];
  const waiting = page.decisions.length;
  const decided = page.received
    .filter(({ state }) => state !== "received")
    .map((request) => decidedItem(request, page, language));
  const received = html`${decisionItems(page.decisions, { from: "subject", formToken: page.formToken }, language)}${decided.length === 0 ? undefined : html`<ul class="plain changes">${decided}</ul>`}`;
  const sent = page.sent.map((request) => sentItem(request, page, language));
  const sentList = html`<ul class="plain changes">${sent}</ul>
<form class="fields" method="post" action="${WITHDRAWAL_REQUESTS_PATH}/ask">${formTokenField(page.formToken)}<button class="minor">${t.refresh}</button></form>`;
  const main = html`<h1>${t.title}</h1>
<p>${t.introduction}</p>
<section aria-labelledby="received"><h2 id="received">${t.received}${waiting === 0 ? "" : `: ${t.waiting(waiting)}`}</h2>
${page.received.length === 0 ? html`<p class="empty">${t.noneReceived}</p>` : received}</section>
<section aria-labelledby="sent"><h2 id="sent">${t.sent}</h2>
${sent.length === 0 ? html`<p class="empty">${t.noneSent}</p>` : sentList}</section>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function decidedItem(received: ReceivedRequest, { peerName }: WithdrawalRequestsPage, language: Language): Html {
  const t = TEXTS[language];
  const { request, state, note, author } = received;
  const facts = html`${subject(request, language)}
<p>${request.reason}</p>
<p class="facts">${t.sentBy(sentAt(request, language), peerLink(request.from, peerName))}</p>`;
  return html`<li>${facts}<p>${joined([t.decisions[state], note, author === "" ? undefined : `(${author})`], " ")}</p></li>`;
}

export function peerLink(nodeId: string, peerName: (nodeId: string) => string): Html {
  return html`<a href="${peerPath(nodeId)}" title="${nodeId}"><bdi>${peerName(nodeId)}</bdi></a>`;
}

function sentItem(
  { request, answer, lastError: trouble, author }: SentRequest,
  { peerName }: WithdrawalRequestsPage,
  language: Language,
): Html {
  const t = TEXTS[language];
  const outcome = [
    answer === undefined ? t.noResponse : t.decisions[answer.state],
    answer?.note === undefined ? undefined : t.quoted(answer.note),
    trouble === undefined ? undefined : t.lastAttempt(inEnglish(trouble)),
  ];
  return html`<li>${subject(request, language)}
<p>${joined(outcome, " ")}</p>
<p class="facts">${joined([t.sentTo(sentAt(request, language), peerLink(request.to, peerName)), author])}</p></li>`;
}

export function subject({ file, address, since, until }: WithdrawalRequest, language: Language): Html {
  const t = TEXTS[language];
  if (file !== undefined) return t.file(html`<b class="url">${file}</b>`);
  const period =
    since === undefined && until === undefined
      ? undefined
      : t.period(writtenDate(since ?? "…"), writtenDate(until ?? "…"));
  return joined([t.page(html`<b class="url">${address}</b>`), period], ", ");
}

export function sentAt({ at }: WithdrawalRequest, language: Language): Html {
  return FORMATS[language].date(new Date(at).toISOString());
}
