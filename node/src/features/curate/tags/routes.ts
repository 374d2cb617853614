/** `/tags`: edits the tags of pages and files, and lists tagged items. */

import Type from "typebox";
import type { Tagged } from "../../../archive/edits/tags.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { contributorIn, PUBLIC } from "../../../web/requests/declarations.ts";
import { redirectToLogin } from "../../../web/requests/enforce-roles.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { type OnAnyMember, onPrimary, type Routes } from "../../member-routes.ts";
import { headOf } from "../../read/collection-pages/head.ts";
import { TAG_LIMITS } from "./limits.ts";
import { tagsPage } from "./list-page.ts";
import type { FeatureNeeds } from "./needs.ts";
import { distinctTags, subjectOf, TAG_OPERATIONS, TaggedSchema } from "./operations.ts";
import { editTagsPage, TAGS_PATH, type TaggedItems, tagsPath } from "./pages.ts";
import { taggedFiles } from "./tagged-files.ts";

const { call } = callsOf(TAG_OPERATIONS);

const Subject = TaggedSchema.properties;
const Query = Type.Object({
  ...Subject,
  tag: Type.Optional(Type.String({ maxLength: 200 })),
  saved: Type.Optional(Type.String()),
});
const Form = Type.Object({ ...Subject, tags: Type.String({ default: "", maxLength: 10_000 }) });

export const tagPageRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { access, callerOf, services } = options;
  const { tags } = services;

  app.get(TAGS_PATH, pageRoute({ ...PUBLIC, ...COSTLY }, { querystring: Query }), async (request, reply) => {
    const caller = callerOf(request);
    const { name: collection } = access.readable(caller, request.query.collection);
    const subject = subjectOf(request.query);
    if (subject === undefined) {
      const { tag } = request.query;
      const signal = deadlineSignal(request, options.deadlineMs);
      const isWhole = access.isDownloadable(caller, collection);
      const stored = tags.all([collection]);
      const urls = stored.flatMap(({ url }) => url ?? []);
      // Leaves out pages that are withdrawn, excluded or under embargo.
      const visible = await options.readerFor(caller).shownOf(collection, urls, signal);
      const shown = async (all: readonly Tagged[]): Promise<TaggedItems> => ({
        pages: all.filter(({ url }) => url !== undefined && visible.has(url)),
        files: isWhole ? await taggedFiles(all, caller, options, signal) : [],
      });
      const having = tag === undefined ? undefined : { tag, tagged: await shown(tags.having([collection], tag)) };
      const tagged = await shown(stored);
      const head = await headOf(options, caller, collection);
      return sendPage(reply, (language) => tagsPage({ head, tagged, having }, language));
    }
    const { formToken } = request;
    if (formToken === "") return redirectToLogin(reply);
    access.writable(caller, collection);
    const own = tags.of(collection, subject);
    const outcome = request.query.saved === undefined ? undefined : "saved";
    return sendPage(reply, (language) =>
      editTagsPage({ collection, subject, stored: own, tags: own, outcome, formToken }, language),
    );
  });
};

export const tagFormRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  app.post(TAGS_PATH, formRoute(contributorIn("body.collection"), { body: Form }), async (request, reply) => {
    const { collection } = request.body;
    const subject = subjectOf(request.body);
    if (subject === undefined) throw new HttpProblem("bad-query", "specify either url or file");
    options.access.writable(options.callerOf(request), collection);
    const stored = options.services.tags.of(collection, subject);
    keepOthersChanges(request.body, { tags: stored.join("\n") });
    const written = distinctTags(request.body.tags.split("\n"));
    if (written.length > TAG_LIMITS.tags || written.some((tag) => tag.length > TAG_LIMITS.characters)) {
      const { formToken } = request;
      const page = { collection, subject, stored, tags: written, outcome: "over-limit", formToken } as const;
      return sendPage(reply.code(400), (language) => editTagsPage(page, language));
    }
    await call(options, request, "tag-save", { collection, ...subject, tags: written });
    return reply.redirect(`${tagsPath(collection, subject)}&saved`, 303);
  });
});
