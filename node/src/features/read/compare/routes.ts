/** `GET /_compare` compares two captures, `/_compare/phrase` follows a phrase over time, and `/_compare/step` serves toolbars. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import Type from "typebox";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { MAX_PHRASE_CHARS } from "../../../model/search/text-words.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { PUBLIC_VIEW_IN_QUERY } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { widerView } from "../../../web/responses/restricted-page.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { sendRedirect } from "../../../web/responses/send-redirect.ts";
import { COMPARE_PATH, PHRASE_PATH, pagePath, STEP_PATH, STEPS } from "../../../web/ui/paths.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { frameOf } from "../replay/framed.ts";
import { chosenPair, compareTexts, type Pair, statusChangeIn } from "./comparison.ts";
import { LATEST, type PageCaptures, pageCaptures } from "./page-captures.ts";
import { comparePage, DISPLAYS, stepPage } from "./pages.ts";
import { phrasePage } from "./phrase-page.ts";
import { phrasePeriods } from "./phrase-periods.ts";
import { stepFrom } from "./steps.ts";

const Time = Type.String({ pattern: "^\\d{14}$" });
const Phrase = Type.Optional(Type.String({ maxLength: MAX_PHRASE_CHARS }));
const Page = { collection: CollectionName, url: Type.String({ minLength: 1, maxLength: 8_192 }) };
const CompareQuery = Type.Object({
  ...Page,
  before: Type.Optional(Time),
  after: Type.Optional(Time),
  show: Type.Optional(Type.Enum([...DISPLAYS])),
  phrase: Phrase,
});
const PhraseQuery = Type.Object({ ...Page, phrase: Phrase });
const StepQuery = Type.Object({ ...Page, time: Time, to: Type.Enum([...STEPS]) });

/** How long a reader waits for texts. The page of a phrase then fills in the rest. */
const BUDGET_MS = { choice: 5_000, phrase: 3_000, step: 10_000 } as const;
const DECLARED = { ...PUBLIC_VIEW_IN_QUERY, ...COSTLY };

export const comparePageRoutes: FastifyPluginAsyncTypebox<ConsoleRoutesOptions> = async (app, options) => {
  const shownOf = ({ view, url, isCut }: PageCaptures) => ({
    collection: view.name,
    url,
    isCut,
    missing: view.missingArchives(),
    wider: view.spansArchives ? undefined : widerView(view),
    peerName: options.peerName,
  });

  app.get(COMPARE_PATH, pageRoute(DECLARED, { querystring: CompareQuery }), async (request, reply) => {
    const { query } = request;
    const { show = "changes", phrase } = query;
    const around = query.after ?? LATEST;
    const found = await pageCaptures(request, { ...query, around, budgetMs: BUDGET_MS.choice }, options);
    const pair = await chosenPair(found, query);
    const content =
      show === "pages"
        ? { frames: await framesOf(request, found, pair, options) }
        : await compareTexts(found, pair, options);
    const redirects = found.redirects.filter((capture) => capture === pair.before || capture === pair.after);
    const captures = [...found.history.captures, ...redirects].sort((a, b) => a.timestamp.localeCompare(b.timestamp));
    const page = { ...shownOf(found), captures, pair, status: statusChangeIn(found, pair), show, phrase, content };
    return sendPage(reply, (language) => comparePage(page, language));
  });

  app.get(PHRASE_PATH, pageRoute(DECLARED, { querystring: PhraseQuery }), async (request, reply) => {
    const phrase = request.query.phrase?.trim() ?? "";
    const found = await pageCaptures(
      request,
      { ...request.query, around: LATEST, budgetMs: BUDGET_MS.phrase },
      options,
    );
    const periods = phrase === "" ? [] : await phrasePeriods(found.history, phrase);
    const page = { ...shownOf(found), phrase, periods, isAdvancing: found.history.isAdvancing };
    return sendPage(reply, (language) => phrasePage(page, language));
  });

  app.get(STEP_PATH, pageRoute(DECLARED, { querystring: StepQuery }), async (request, reply) => {
    const { time, to } = request.query;
    const found = await pageCaptures(request, { ...request.query, around: time, budgetMs: BUDGET_MS.step }, options);
    const result = await stepFrom(found.history, time, to);
    if (result.kind !== "found") {
      return sendPage(reply, (language) => stepPage({ ...shownOf(found), time, to, result }, language));
    }
    const { otherArchive, timestamp, url } = result.capture;
    return sendRedirect(reply, pagePath(otherArchive?.view ?? found.view.name, timestamp, url));
  });
};

async function framesOf(
  request: FastifyRequest,
  { view, signal }: PageCaptures,
  pair: Pair,
  options: ConsoleRoutesOptions,
) {
  const frame = (capture: ListedCapture) => frameOf(view.showing(capture), capture, options, { request, signal });
  const [before, after] = await Promise.all([frame(pair.before), frame(pair.after)]);
  return { before, after };
}
