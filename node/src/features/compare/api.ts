/** `GET /api/v1/collections/{collection}/compare` and `…/text-changes`: how the text of a page changed. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type, { type Static } from "typebox";
import type { ChangeAmount, TextHistory } from "../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../archive/services/raw-capture-service.ts";
import { MAX_PHRASE_CHARS } from "../../contract/text-words.ts";
import { COSTLY } from "../../web/limits/limit-untrusted.ts";
import { PUBLIC_VIEW } from "../../web/requests/declarations.ts";
import { CollectionName, ProblemReplies } from "../../web/responses/schemas.ts";
import type { ConsoleRoutesOptions } from "../options.ts";
import { chosenPair, compareTexts } from "./comparison.ts";
import { LATEST, pageCaptures } from "./page-captures.ts";

const BUDGET_MS = 10_000;
const MAX_LISTED = 1_000;

const time = (description: string) => Type.Optional(Type.String({ pattern: "^\\d{14}$", description }));
const Params = Type.Object({ collection: CollectionName });
const url = Type.String({ minLength: 1, maxLength: 8_192, description: "Address of the page" });

const Capture = Type.Object({
  url: Type.String({ description: "As recorded" }),
  timestamp: Type.String({ description: "14 digits" }),
  held_by: Type.Optional(Type.String({ description: "Id of the archive that has it; absent: this one" })),
});
const Amount = Type.Object(
  {
    share: Type.Number({ description: "Share of the characters of both texts that was added or removed, 0 to 1" }),
    added_words: Type.Integer({ description: "Words that only the second text has" }),
    removed_words: Type.Integer({ description: "Words that only the first text has" }),
  },
  { description: "How much the text changed; absent if that is unknown" },
);
const Unknown = Type.Enum(["no-text", "unreadable", "unavailable", "pending"], {
  description: "Why a result is absent. `pending`: there was no time; repeat the request",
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
    }),
    { description: "Its text" },
  ),
});
const CompareReply = Type.Object({
  before: Type.Object(Capture.properties, { description: "The first capture" }),
  after: Type.Object(Capture.properties, { description: "The second capture" }),
  amount: Type.Optional(Amount),
  unknown: Type.Optional(Unknown),
  complete: Type.Boolean({ description: "`false`: not all text was compared" }),
  blocks: Type.Array(Block, { description: "Headings, paragraphs and list items of both texts, in reading order" }),
});
const ListedChange = Type.Object({
  ...Capture.properties,
  amount: Type.Optional(Amount),
  contains: Type.Optional(Type.Boolean({ description: "Whether its text has the phrase" })),
  unknown: Type.Optional(Unknown),
});
const ChangesReply = Type.Object({
  captures: Type.Array(ListedChange, { description: "Oldest first, each compared with the one before it" }),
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
        summary: "Compare the texts of two captures of a page. The collection `memento` includes other archives.",
        params: Params,
        querystring: Type.Object({
          url,
          before: time("Time of the first capture. Default: the latest earlier one with another text"),
          after: time("Time of the second capture. Default: the latest"),
        }),
        response: { 200: CompareReply, ...ProblemReplies },
      },
    },
    async (request) => {
      const { query, params } = request;
      const around = query.after ?? LATEST;
      const found = await pageCaptures(request, { ...query, ...params, around, budgetMs: BUDGET_MS }, options);
      const pair = await chosenPair(found.history, query);
      const compared = await compareTexts(found, pair, options);
      const captures = { before: captureJson(pair.before), after: captureJson(pair.after) };
      if ("gap" in compared) return { ...captures, unknown: compared.gap, complete: false, blocks: [] };
      const blocks = compared.difference.blocks.map((block) => ({ ...block, parts: [...block.parts] }));
      return { ...captures, amount: amountJson(compared.difference.amount), complete: !compared.isCut, blocks };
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
      const { history, isIncomplete, later } = await pageCaptures(request, asked, options);
      const wanted = [...history.captures.entries()].filter(([, { timestamp }]) => timestamp >= from);
      const captures: Static<typeof ListedChange>[] = [];
      for (const [at, capture] of wanted.slice(0, MAX_LISTED)) {
        captures.push({ ...captureJson(capture), ...(await resultsOf(history, at, phrase)) });
      }
      const next = wanted[MAX_LISTED]?.[1].timestamp ?? later;
      return { captures, ...(next && { next }), complete: !isIncomplete };
    },
  );
};

async function resultsOf(history: TextHistory, at: number, phrase: string | undefined) {
  const amount = at === 0 ? undefined : await history.change(at);
  const contains = phrase === undefined ? undefined : await history.contains(at, phrase);
  const reasons = [contains, amount].filter((result) => typeof result === "string");
  const unknown = reasons.find((reason) => reason === "pending") ?? reasons[0];
  return {
    ...(typeof amount === "object" && { amount: amountJson(amount) }),
    ...(typeof contains === "boolean" && { contains }),
    ...(unknown && { unknown }),
  };
}

function captureJson({ url, timestamp, heldBy }: ListedCapture): Static<typeof Capture> {
  return { url, timestamp, ...(heldBy && { held_by: heldBy }) };
}

function amountJson({ share, addedWords, removedWords }: ChangeAmount): Static<typeof Amount> {
  return { share, added_words: addedWords, removed_words: removedWords };
}
