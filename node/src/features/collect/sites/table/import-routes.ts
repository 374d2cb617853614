/** `/_site/import`: adds and changes sites from a spreadsheet, after a preview. */

import type { FastifyReply } from "fastify";
import Type, { type Static } from "typebox";
import { hasRole } from "../../../../archive/caller.ts";
import { ENCODING } from "../../../../contract/settings/fields.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import { needsEncoding } from "../../../../platform/url-lists/list-encoding.ts";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { refusalOf } from "../../../../web/requests/entry-forms.ts";
import { addMultipartForms } from "../../../../web/requests/multipart-forms.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { WESTERN_EUROPEAN } from "../../../../web/ui/encoding-field.ts";
import { perLanguage } from "../../../../web/ui/language.ts";
import { callsOf } from "../../../calls.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { onPrimary } from "../../../member-routes.ts";
import { trialsPath } from "../../trials/paths.ts";
import type { FeatureNeeds } from "../needs.ts";
import { type ImportForm, importPage, importPreviewPage } from "./import-forms.ts";
import { MAX_IMPORT_BYTES } from "./limits.ts";
import { SITE_TABLE_OPERATIONS } from "./operations.ts";
import { IMPORT_PATH, tablePath } from "./paths.ts";
import { TABLE_TEXTS } from "./state-items.ts";

const { call } = callsOf(SITE_TABLE_OPERATIONS);

const CHOICES = {
  collection: CollectionName,
  frequency: Type.Enum(SITE_FREQUENCIES),
  privateNetworks: Type.Boolean({ default: false }),
  trial: Type.Boolean({ default: false }),
};
const Query = Type.Object({ collection: Type.Optional(CollectionName) });
const encoding = Type.Optional(Type.String(ENCODING));
/** `file` is a text in base64 if the preview is repeated with another encoding. */
const Upload = Type.Object({
  ...CHOICES,
  encoding,
  file: Type.Optional(Type.Unknown()),
  cells: Type.String({ default: "" }),
});
/**
 * The form that confirms an import on the preview page. It sends the whole spreadsheet again, in base64, so that the archive
 * need not store the upload between the preview and the confirmation.
 */
const Confirmed = Type.Object({
  ...CHOICES,
  encoding,
  file: Type.String(),
  skipInvalid: Type.Boolean({ default: false }),
});

const ANYWHERE = contributorIn("any-collection");
const UPLOADING = { ...ANYWHERE, isCheckedFirst: true } as const;
const bodyLimit = 1.5 * MAX_IMPORT_BYTES;

async function bytesOf({ file, cells }: Static<typeof Upload>): Promise<Buffer> {
  if (typeof file === "string" && file !== "") return Buffer.from(file, "base64");
  const list = file instanceof Blob && file.size > 0 ? file : new Blob([cells]);
  return Buffer.from(await list.arrayBuffer());
}

export const siteImportRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const sendForm = (reply: FastifyReply, typed: ImportForm["typed"], refusal?: string) => {
    const [caller, { formToken }] = [options.callerOf(reply.request), reply.request];
    const collections = options.access.allWritable(caller).map(({ name }) => name);
    const form = { typed, refusal, collections, formToken, isAdministrator: hasRole(caller, "administrator") };
    return sendPage(reply, (language) => importPage(form, language));
  };
  addMultipartForms(app);

  const texts = perLanguage((language) => {
    const { title, introduction } = TABLE_TEXTS[language].import;
    return { card: { title, text: introduction } };
  });
  const card = { texts, section: "import", position: 40 } as const;
  app.get(IMPORT_PATH, pageRoute({ ...ANYWHERE, card }, { querystring: Query }), async ({ query }, reply) =>
    sendForm(reply, { collection: query.collection ?? "", frequency: "monthly", privateNetworks: false, trial: false }),
  );

  app.post(
    `${IMPORT_PATH}${REVIEW}`,
    { ...formRoute(UPLOADING, { body: Upload }), bodyLimit },
    async (request, reply) => {
      const { collection, frequency, privateNetworks, trial } = request.body;
      const bytes = await bytesOf(request.body);
      const asked = needsEncoding(bytes) && { encoding: request.body.encoding || WESTERN_EUROPEAN };
      const input = { collection, frequency, privateNetworks, trial, file: bytes.toString("base64"), ...asked };
      const planning = call(options, request, "site-import-plan", input);
      const refusal = await refusalOf(request, () => planning);
      // Another encoding may mend it.
      if (refusal !== undefined && !asked) return sendForm(reply.code(400), request.body, refusal);
      const preview = { input, report: refusal ?? (await planning), formToken: request.formToken };
      return sendPage(reply.code(refusal === undefined ? 200 : 400), (language) =>
        importPreviewPage(preview, language),
      );
    },
  );

  app.post(IMPORT_PATH, { ...formRoute(UPLOADING, { body: Confirmed }), bodyLimit }, async (request, reply) => {
    const { collection, frequency, privateNetworks, trial, file, encoding, skipInvalid } = request.body;
    const importing = call(options, request, "site-import", {
      collection,
      frequency,
      privateNetworks,
      trial,
      file,
      encoding,
      skipInvalid,
    });
    const refusal = await refusalOf(request, () => importing);
    if (refusal !== undefined) return sendForm(reply.code(400), request.body, refusal);
    const { added, changed } = await importing;
    if (trial && added > 0) return reply.redirect(trialsPath(collection, { done: added, after: "start" }), 303);
    return reply.redirect(tablePath(collection, { done: added + changed, after: "import" }), 303);
  });
});
