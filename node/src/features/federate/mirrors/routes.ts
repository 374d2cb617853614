/** `/mirrors` and `/mirror`: administrators follow, change, adopt and remove mirrors, and give their consent. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import type { ListedMirror } from "../../../federation/mirrors/follow/mirrors.ts";
import { previewOf } from "../../../operations/preview.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { perform } from "../../../web/requests/perform.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { shownNamesOf } from "../../../web/requests/shown-names.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { collectionPath, mirrorPath } from "../../../web/ui/paths.ts";
import { hasEffects } from "../../curate/change-previews/effect-items.ts";
import { REVIEW, type Review } from "../../curate/change-previews/pages.ts";
import { sendOutcome, sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import { groupPath } from "../groups/paths.ts";
import { mirrorNames } from "./finding-items.ts";
import { formValuesOf, MIRROR_TEXTS, type MirrorRefusal, sentFields } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { MirrorForm } from "./offer-routes.ts";
import { MIRROR_OPERATIONS } from "./operations.ts";
import { type MirrorPage, mirrorPage, mirrorsPage } from "./pages.ts";
import { mirrorRefusalOf, saveTyped } from "./refusals.ts";

const Named = Type.Object({ name: Type.String({ maxLength: 200 }) });
const Consent = Type.Object({ ...Named.properties, id: Type.String({ maxLength: 200 }) });
const Adoption = Type.Object({ ...Named.properties, confirmed: Type.Literal("true") });
const Removal = Type.Object({ ...Named.properties, deleteFiles: Type.Optional(Type.Literal("true")) });

export const mirrorPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { mirrors, access, callerOf } = options;
  const list = (reply: FastifyReply) => mirrors.list(requestSignal(reply.request));
  const viewOf = async (reply: FastifyReply, shown: readonly ListedMirror[]) => {
    const copying = shown.map(async ({ status: { name } }) => [name, await options.mirrorFiles(name)] as const);
    return {
      ...mirrorNames(options.federation.names.of, shownNamesOf(reply.request)),
      isReadable: (name: string) => access.isReadable(callerOf(reply.request), name),
      copying: new Map(await Promise.all(copying)),
    };
  };

  const sendList = async (reply: FastifyReply, refusal?: MirrorRefusal) => {
    const all = await list(reply);
    const page = { ...(await viewOf(reply, all)), mirrors: all, refusal };
    return sendPage(reply, (language) => mirrorsPage(page, language));
  };

  const sendMirror = async (reply: FastifyReply, name: string, refused: Pick<MirrorPage, "refusal" | "typed"> = {}) => {
    const mirror = (await list(reply)).find(({ status }) => status.name === name);
    if (mirror === undefined) return sendList(reply.code(404), { code: "MIRROR_UNKNOWN", details: { name } });
    const all = await options.readDecisions(reply.request);
    const group = mirror.entry?.value.placed?.group;
    const decisions = all.decisions.filter(({ path, kind, member, needsPage }) =>
      path === mirrorPath(name)
        ? needsPage !== true
        : kind === "adoption" && member === mirror.status.peer && (group === undefined || path === groupPath(group)),
    );
    const page = {
      safety: options.copies.summaries().find(({ collection, isMirror }) => isMirror && collection === name)?.safety,
      waiting: { ...all, decisions },
      ...(await viewOf(reply, [mirror])),
      ...mirror,
      ...refused,
      archive: options.owner,
      formToken: reply.request.formToken,
    };
    return sendPage(reply, (language) => mirrorPage(page, language));
  };

  /** Makes a change, and then opens the page at `next`. */
  const act = async (reply: FastifyReply, name: string, next: string, change: () => Promise<unknown>) => {
    const refusal = await mirrorRefusalOf(change);
    return refusal === undefined ? sendOutcome(reply, next) : sendMirror(reply.code(400), name, { refusal });
  };

  app.get(
    "/mirrors",
    pageRoute({
      ...ADMINISTRATION,
      card: { texts: MIRROR_TEXTS, section: "partners", position: 50, related: ["/mirror"] },
    }),
    (_request, reply) => sendList(reply),
  );

  app.get("/mirror", pageRoute(ADMINISTRATION, { querystring: Named }), ({ query }, reply) =>
    sendMirror(reply, query.name),
  );

  for (const path of ["/mirror", `/mirror${REVIEW}`]) {
    app.post(path, formRoute(ADMINISTRATION, { body: MirrorForm }), async ({ body }, reply) => {
      const { name = "" } = body;
      const entry = (await list(reply)).find(({ status }) => status.name === name)?.entry;
      if (entry === undefined) return sendMirror(reply, name);
      keepOthersChanges(body, formValuesOf(entry.value));
      const typed = { ...sentFields(body), takeOver: undefined };
      const change = MIRROR_OPERATIONS["mirror-set"];
      let review: Review | undefined;
      const refusal = await saveTyped(entry.value, typed, async (changed) => {
        const setting = { rules: {}, ...changed };
        const effects = path.endsWith(REVIEW) && (await perform(options, reply.request, previewOf(change), setting));
        if (effects && hasEffects(effects))
          review = { effects, question: "change", subject: { collection: name }, back: mirrorPath(name) };
        else await perform(options, reply.request, change, setting);
      });
      if (refusal !== undefined) return sendMirror(reply.code(400), name, { refusal, typed });
      return review === undefined ? sendOutcome(reply, "/mirrors") : sendReview(reply, review);
    });
  }

  for (const path of ["/mirror/consent", `/mirror/consent${REVIEW}`]) {
    app.post(path, formRoute(ADMINISTRATION, { body: Consent }), async (request, reply) => {
      const { name, id } = request.body;
      const consent = MIRROR_OPERATIONS["mirror-consent"];
      const back = mirrorPath(name);
      let review: Review | undefined;
      const refusal = await mirrorRefusalOf(async () => {
        const effects = path.endsWith(REVIEW) && (await perform(options, request, previewOf(consent), { name, id }));
        if (effects && hasEffects(effects))
          review = { effects, question: "change", subject: { collection: name }, back };
        else await perform(options, request, consent, { name, id });
      });
      if (refusal !== undefined) return sendMirror(reply.code(400), name, { refusal });
      return review === undefined ? sendOutcome(reply, back) : sendReview(reply, review);
    });
  }

  app.post("/mirror/decline", formRoute(ADMINISTRATION, { body: Consent }), (request, reply) => {
    const { name, id } = request.body;
    const decline = () => perform(options, request, MIRROR_OPERATIONS["mirror-decline"], { name, id });
    return act(reply, name, mirrorPath(name), decline);
  });

  app.post("/mirror/adopt", formRoute(ADMINISTRATION, { body: Adoption }), (request, reply) => {
    const { name } = request.body;
    const adopt = () => perform(options, request, MIRROR_OPERATIONS["mirror-adopt"], { name });
    return act(reply, name, collectionPath(name), adopt);
  });

  app.post(`/mirror/remove${REVIEW}`, formRoute(ADMINISTRATION, { body: Removal }), async (request, reply) => {
    const { name, deleteFiles } = request.body;
    const removal = { name, files: deleteFiles ? "delete" : "keep" } as const;
    const effects = await perform(options, request, previewOf(MIRROR_OPERATIONS["mirror-remove"]), removal);
    return sendReview(reply, { effects, question: "remove", subject: { collection: name }, back: mirrorPath(name) });
  });

  app.post("/mirror/remove", formRoute(ADMINISTRATION, { body: Removal }), (request, reply) => {
    const { name, deleteFiles } = request.body;
    const removal = { name, files: deleteFiles ? "delete" : "keep" } as const;
    return act(reply, name, "/mirrors", () => perform(options, request, MIRROR_OPERATIONS["mirror-remove"], removal));
  });
});
