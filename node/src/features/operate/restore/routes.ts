/** `/restore`: rebuilds this archive's collections from their mirrors, and undoes deletions. */

import type { FastifyReply } from "fastify";
import Type, { type Static } from "typebox";
import { messageOf } from "../../../contract/coded-error.ts";
import { PASSPHRASE_CHARS } from "../../../contract/identity/identity-export.ts";
import { previewOf } from "../../../operations/preview.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { addMultipartForms } from "../../../web/requests/multipart-forms.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { perform } from "../../../web/requests/perform.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { spaceIn } from "../../federate/groups/forms.ts";
import { GROUP_OPERATIONS } from "../../federate/groups/operations.ts";
import { onPrimary } from "../../member-routes.ts";
import { APPROVE_PATH, approvalField, type Rejoined } from "./group-items.ts";
import type { FeatureNeeds } from "./needs.ts";
import { KEY_FILE_BYTES, RESTORE_OPERATIONS } from "./operations.ts";
import {
  END_RESTORE_PATH,
  progressPath,
  RECOVER_PATH,
  REOPEN_PATH,
  RESTORE_PATH,
  type RestorePage,
  restorePage,
  TEXTS,
} from "./pages.ts";

const { call } = callsOf(GROUP_OPERATIONS);

const Query = Type.Object({
  started: Type.Optional(Type.String()),
  missingFiles: Type.Optional(Type.Integer({ minimum: 0 })),
  rebuilt: Type.Optional(Type.Boolean()),
  isInDoubt: Type.Optional(Type.Boolean()),
});
const Form = Type.Object({
  address: Type.String({ maxLength: 2048 }),
  nodeId: Type.String({ default: "", maxLength: 200 }),
  space: Type.String({ default: "", maxLength: 40 }),
  key: Type.Optional(Type.Unknown()),
  passphrase: Type.String({ default: "", maxLength: PASSPHRASE_CHARS.max }),
});
/** Well above the size of a key, so that another file is refused with a message in the form. */
const FORM_BYTES = 4 * 1024 ** 2;
const Ticked = Type.Record(Type.String(), Type.String({ maxLength: 2048 }));
const RecoverForm = Type.Object({ name: CollectionName, file: Type.Optional(Hash) });

function rejoinedOf({ groups, collectionList }: FeatureNeeds): Rejoined {
  const joined = groups.views().filter(({ state }) => state === "Member");
  const named = new Set(collectionList.own().flatMap(({ group }) => group ?? []));
  return { groups: joined, missing: [...named].filter((group) => !joined.some(({ name }) => name === group)) };
}

export const restorePageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { recovery } = options;
  const show = async (reply: FastifyReply, view: Partial<RestorePage>) => {
    const { request } = reply;
    const restores = await recovery.status(requestSignal(request));
    const recoverable = await recovery.recoverable(requestSignal(request));
    const { manual, requested, atStart } = options.restores;
    const { leftOut } = manual ?? requested ?? atStart ?? {};
    const page = { nodeId: options.nodeId(), leftOut, restores, recoverable, formToken: request.formToken, ...view };
    const mayImport = await options.identityExports.mayImport();
    const rejoined =
      (view.recovered?.rebuilt ?? view.typed) ? { ...rejoinedOf(options), retry: view.typed } : undefined;
    return sendPage(reply, (language) => restorePage({ ...page, mayImport, rejoined }, language));
  };

  app.get(
    RESTORE_PATH,
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "settings", position: 60 } }, { querystring: Query }),
    (request, reply) => show(reply, { isStarted: request.query.started !== undefined, recovered: request.query }),
  );

  const begin = async (
    reply: FastifyReply,
    starting: Promise<RestorePage["recovered"]>,
    view: Partial<RestorePage> = {},
  ) => {
    try {
      return await reply.redirect(progressPath(await starting), 303);
    } catch (error) {
      if (!(error instanceof Error && "code" in error)) throw error;
      return show(reply.code(400), { ...view, refusal: messageOf(error) });
    }
  };

  addMultipartForms(app);
  const rebuilding = formRoute({ ...ADMINISTRATION, isCheckedFirst: true }, { body: Form });
  const restore = (reply: FastifyReply, { key, passphrase, address, nodeId, space: offered }: Static<typeof Form>) => {
    const { request } = reply;
    const typed = { address, nodeId, space: offered };
    const space = typed.space.trim() === "" ? 0 : spaceIn(typed.space, undefined);
    if (space === undefined) return show(reply.code(400), { typed, hasBadSpace: true });
    const mirror = { address: typed.address.trim(), nodeId: typed.nodeId.trim().toLowerCase() || undefined, space };
    const rebuild = async () => {
      const text = key instanceof Blob ? await key.slice(0, KEY_FILE_BYTES).text() : "";
      if (text !== "")
        await perform(options, request, RESTORE_OPERATIONS["identity-import"], { key: text, passphrase });
      await perform(options, request, RESTORE_OPERATIONS["collection-restore"], mirror);
      return { rebuilt: true };
    };
    return begin(reply, rebuild(), { typed });
  };
  app.post(RESTORE_PATH, { ...rebuilding, bodyLimit: FORM_BYTES }, (request, reply) => restore(reply, request.body));

  app.post(APPROVE_PATH, formRoute(ADMINISTRATION, { body: Ticked }), async (request, reply) => {
    for (const { name, members } of options.groups.views()) {
      for (const { nodeId: member } of members.filter(({ nodeId }) => approvalField(name, nodeId) in request.body))
        await call(options, request, "group-approve", { name, member });
    }
    const { address, nodeId = "", space = "" } = request.body;
    if (address !== undefined) return restore(reply, { address, nodeId, space, passphrase: "" });
    return reply.redirect(progressPath({ rebuilt: true }), 303);
  });

  app.post(`${RECOVER_PATH}${REVIEW}`, formRoute(ADMINISTRATION, { body: RecoverForm }), async (request, reply) => {
    const { name, file } = request.body;
    const wanted = { name, ...(file !== undefined && { files: [file] }) };
    const effects = await perform(options, request, previewOf(RESTORE_OPERATIONS["collection-recover"]), wanted);
    const subject = file === undefined ? name : ((await options.withdrawals.namesIn(name)).get(file) ?? file);
    return sendReview(reply, { effects, question: "restore", subject, back: RESTORE_PATH });
  });

  app.post(RECOVER_PATH, formRoute(ADMINISTRATION, { body: RecoverForm }), (request, reply) => {
    const { name, file } = request.body;
    const wanted = { name, ...(file !== undefined && { files: [file] }) };
    return begin(reply, perform(options, request, RESTORE_OPERATIONS["collection-recover"], wanted));
  });

  const body = Type.Object({ name: CollectionName });
  for (const [path, name, question] of [
    [REOPEN_PATH, "collection-reopen", "reopen"],
    [END_RESTORE_PATH, "collection-end-restore", "endRestore"],
  ] as const) {
    app.post(`${path}${REVIEW}`, formRoute(ADMINISTRATION, { body }), async (request, reply) => {
      const subject = request.body.name;
      const effects = await perform(options, request, previewOf(RESTORE_OPERATIONS[name]), { name: subject });
      return sendReview(reply, { effects, question, subject: { collection: subject }, back: RESTORE_PATH });
    });
    app.post(path, formRoute(ADMINISTRATION, { body }), async (request, reply) => {
      await perform(options, request, RESTORE_OPERATIONS[name], { name: request.body.name });
      return reply.redirect(RESTORE_PATH, 303);
    });
  }
});
