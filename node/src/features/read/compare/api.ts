/** `GET /api/v1/collections/{collection}/compare` and `…/text-changes`: how the text of a page changed. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type, { type Static } from "typebox";
import type {
  ChangeAmount,
  StatusChange,
  TextHistory,
  UnknownText,
} from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { isRedirect } from "../../../model/captures/is-redirect.ts";
import { MAX_PHRASE_CHARS } from "../../../model/search/text-words.ts";
import { redirectOf } from "../../../replay/texts/redirects.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { PUBLIC_VIEW } from "../../../web/requests/declarations.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { CollectionName, ProblemReplies } from "../../../web/responses/schemas.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { chosenPair, compareTexts, statusChangeIn } from "./comparison.ts";
import { LATEST, pageCaptures } from "./page-captures.ts";

const BUDGET_MS = 10_000;
const MAX_LISTED = 1_000;

const time = (description: string) => Type.Optional(Type.String({ pattern: "^\\d{14}$", description }));
const Params = Type.Object({ collection: CollectionName });
const url = Type.String({ minLength: 1, maxLength: 8_192, description: "Address of the page" });

const Capture = Type.Object({
  url: Type.String({ description: "As recorded" }),
  timestamp: Type.String({ description: "14 digits" }),
  status: Type.Optional(Type.Integer({ description: "HTTP status, if the record has one" })),
  held_by: Type.Optional(Type.String({ description: "Id of the archive that has it; absent: this one" })),
});
const Amount = Type.Object(
  {
    share: Type.Number({
      description: "Share of the characters of both texts and of changed links that was added or removed, 0 to 1",
    }),
    added_words: Type.Integer({ description: "Words that only the second text has" }),
    removed_words: Type.Integer({ description: "Words that only the first text has" }),
    changed_links: Type.Integer({
      description: "Links in unchanged text that have another target, are new, or are gone",
    }),
  },
  { description: "How much the text changed; absent if that is unknown" },
);
const Unknown = Type.Enum(["no-text", "unreadable", "unavailable", "pending"], {
  description:
    "Why a result is absent. `unreadable`: also if it depends on text beyond a limit. `pending`: there was no time; repeat the request",
});
const Changed = Type.Optional(
  Type.Boolean({
    description:
      "Whether the status, the text or a link target changed; absent if that is unknown. Not compared: images, layout, framed pages, hidden text, and what scripts or separate style sheets change",
  }),
);
const Side = Type.Object({
  ...Capture.properties,
  redirect: Type.Optional(Type.String({ description: "Its target, if the capture is a redirect" })),
});
const Block = Type.Object({
  kind: Type.Enum(["title", "h1", "h2", "h3", "paragraph", "item", "quote", "row", "code"], {
    description: "Its role in the page",
  }),
  change: Type.Enum(["same", "added", "removed", "edited"], { description: "Only an edited block has several parts" }),
  parts: Type.Array(
    Type.Object({
      change: Type.Enum(["same", "added", "removed"], { description: "What happened to this part" }),
      text: Type.String({ description: "Plain text" }),
      link: Type.Optional(Type.String({ description: "Set if the part is not text, but a changed target of a link" })),
    }),
    { description: "Its text" },
  ),
});
const CompareReply = Type.Object({
  before: Type.Object(Side.properties, { description: "The first capture" }),
  after: Type.Object(Side.properties, { description: "The second capture" }),
  changed: Changed,
  amount: Type.Optional(Amount),
  unknown: Type.Optional(Unknown),
  complete: Type.Boolean({ description: "`false`: not all text was compared" }),
  blocks: Type.Array(Block, { description: "Headings, paragraphs and list items of both texts, in reading order" }),
});
const ListedChange = Type.Object({
  ...Capture.properties,
  changed: Changed,
  amount: Type.Optional(Amount),
  truncated: Type.Optional(Type.Boolean({ description: "`true`: only a part of a text was compared or searched" })),
  contains: Type.Optional(Type.Boolean({ description: "Whether its text has the phrase" })),
  unknown: Type.Optional(Unknown),
});
const ChangesReply = Type.Object({
  captures: Type.Array(ListedChange, { description: "Oldest first, each compared with the one before it" }),
  redirects: Type.Optional(
    Type.Array(Side, { description: "Redirects to other pages that change the status or the target, oldest first" }),
  ),
  next: Type.Optional(Type.String({ description: "`from` of the next request, if there are more captures" })),
  complete: Type.Boolean({ description: "`false`: an archive did not answer, or there are over 10,000 captures" }),
});

export const compareRoutes: FastifyPluginAsyncTypebox<ConsoleRoutesOptions> = async (app, options) => {
  const config = { ...PUBLIC_VIEW, ...COSTLY };
  app.get(
    "/api/v1/collections/:collection/compare",
    {
      config,
      schema: {
        summary:
          "Compare the status, text and links of two captures of a page. The collection `memento` includes other archives.",
        params: Params,
        querystring: Type.Object({
          url,
          before: time("Time of the first capture. Default: the latest earlier one that differs"),
          after: time("Time of the second capture. Default: the latest"),
        }),
        response: { 200: CompareReply, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { query, params } = request;
      const around = query.after ?? LATEST;
      const found = await pageCaptures(request, { ...query, ...params, around, budgetMs: BUDGET_MS }, options);
      const pair = await chosenPair(found, query);
      const compared = await compareTexts(found, pair, options);
      const status = statusChangeIn(found, pair);
      reportArchives(reply, found.view);
      const side = (name: keyof typeof pair) => {
        const redirect = "redirects" in compared ? compared.redirects[name] : undefined;
        return { ...captureJson(pair[name]), ...(redirect && { redirect }) };
      };
      const captures = { before: side("before"), after: side("after") };
      if (!("difference" in compared)) {
        const gap = "gap" in compared ? compared.gap : "no-text";
        return { ...captures, ...changeJson(gap, status), complete: false, blocks: [] };
      }
      const { amount } = compared.difference;
      const change = changeJson(amount.isCut && amount.share === 0 ? "truncated" : amount, status);
      const blocks = compared.difference.blocks.map((block) => ({ ...block, parts: [...block.parts] }));
      return { ...captures, ...change, complete: !amount.isCut, blocks };
    },
  );

  app.get(
    "/api/v1/collections/:collection/text-changes",
    {
      config,
      schema: {
        summary: "How much the text of a page changed with each capture, and which captures contain a phrase.",
        params: Params,
        querystring: Type.Object({
          url,
          from: time("Time of the first capture that is listed"),
          phrase: Type.Optional(
            Type.String({ minLength: 1, maxLength: MAX_PHRASE_CHARS, description: "Case and punctuation are ignored" }),
          ),
        }),
        response: { 200: ChangesReply, ...ProblemReplies },
      },
    },
    async (request) => {
      const { from = "", phrase } = request.query;
      const asked = { ...request.query, ...request.params, around: from, budgetMs: BUDGET_MS };
      const { view, history, isCut, later } = await pageCaptures(request, asked, options);
      const wanted = [...history.captures.entries()].filter(([, { timestamp }]) => timestamp >= from);
      const captures: Static<typeof ListedChange>[] = [];
      for (const [at, capture] of wanted.slice(0, MAX_LISTED)) {
        captures.push({ ...captureJson(capture), ...(await resultsOf(history, at, phrase)) });
      }
      const next = wanted[MAX_LISTED]?.[1].timestamp ?? later;
      const redirects = [...history.moves.values()]
        .map(({ capture }) => capture)
        .filter((one) => isRedirect(one) && one.timestamp >= from && (next === undefined || one.timestamp < next))
        .map((one) => ({ ...captureJson(one), ...(one.redirect && { redirect: redirectOf(one) ?? one.redirect }) }));
      const complete = !isCut && view.missingArchives().length === 0;
      return { captures, ...(redirects.length > 0 && { redirects }), ...(next && { next }), complete };
    },
  );
};

async function resultsOf(history: TextHistory, at: number, phrase: string | undefined) {
  const amount = at === 0 ? undefined : await history.change(at);
  const contains = phrase === undefined ? undefined : await history.contains(at, phrase);
  const reasons = [contains, amount].filter((result) => typeof result === "string");
  const unknown = reasons.find((reason) => reason === "pending") ?? reasons[0];
  const isCut = reasons.includes("truncated") || (typeof amount === "object" && amount.isCut);
  const status = history.moves.get(history.captures[at]?.timestamp ?? "")?.status ?? history.statusChange(at);
  return {
    ...(amount && changeJson(amount, status)),
    ...(typeof contains === "boolean" && { contains }),
    ...(unknown && { unknown: unknownJson(unknown) }),
    ...(isCut && { truncated: true }),
  };
}

function captureJson({ url, timestamp, status, heldBy }: ListedCapture): Static<typeof Capture> {
  return { url, timestamp, ...(status && { status }), ...(heldBy && { held_by: heldBy }) };
}

const unknownJson = (reason: UnknownText): Static<typeof Unknown> => (reason === "truncated" ? "unreadable" : reason);

function changeJson(change: ChangeAmount | UnknownText, status: StatusChange | undefined) {
  if (typeof change === "string") return { unknown: unknownJson(change), ...(status && { changed: true }) };
  const { share, addedWords, removedWords, changedLinks } = change;
  const amount = { share, added_words: addedWords, removed_words: removedWords, changed_links: changedLinks };
  return { amount, changed: share > 0 || status !== undefined };
}
