/** `/_appearance`: the name, logo, colour, introduction and links of the archive, and what search engines may index. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { SettingsError } from "../../../archive/errors.ts";
import type { TypedAppearance } from "../../../archive/settings/appearance-fields.ts";
import type { Entry } from "../../../archive/settings/settings.ts";
import { entryProblem, membersOf } from "../../../contract/settings/accept-entries.ts";
import { APPEARANCE_FIELDS } from "../../../contract/settings/appearance.ts";
import type { TranslationSetting } from "../../../contract/settings/translations.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { addMultipartForms } from "../../../web/requests/multipart-forms.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { shownOwner } from "../../../web/ui/entries.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { TRANSLATION_OPERATIONS } from "../languages/operations.ts";
import type { FeatureNeeds } from "./needs.ts";
import { APPEARANCE_OPERATIONS } from "./operations.ts";
import {
  APPEARANCE_PATH,
  type AppearancePage,
  appearancePage,
  TEXTS,
  type TranslatedTexts,
  TYPED_DEFAULTS,
} from "./pages.ts";

const { call } = callsOf({ ...APPEARANCE_OPERATIONS, ...TRANSLATION_OPERATIONS });

const Query = Type.Object({ saved: Type.Optional(Type.String()) });
/** Well above the limit for logos, so that a photo from a camera is rejected with a message in the form. */
const FORM_BYTES = 16 * 1024 ** 2;

export const appearancePageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { appearance } = options;
  const translatedIn = (body: unknown) =>
    options.settings.entries("translations").map((entry) => typedTexts(entry, membersOf(body)));
  const storedValues = () => {
    const own = appearance.rows().filter(({ field, owner }) => owner === "user" && field !== "logo");
    const texts = translatedIn({}).flatMap((one) =>
      (["name", "introduction"] as const).map((field) => [`${field}.${one.language}`, one[field]] as const),
    );
    return Object.fromEntries([
      ...own.map(({ field, value }) => [field, value || TYPED_DEFAULTS[field]] as const),
      ...texts,
    ]);
  };
  const show = (reply: FastifyReply, result: Pick<AppearancePage, "isSaved" | "refused">) => {
    const { request } = reply;
    const rows = appearance.rows().map((row) => ({ ...row, owner: shownOwner(row.owner, options.owner) }));
    const translated = translatedIn(request.body).map((one) => ({
      ...one,
      owner: shownOwner(one.owner, options.owner),
    }));
    const { logo, languages } = appearanceOf(request);
    const page = { ...result, rows, stored: storedValues(), logo, languages, translated, formToken: request.formToken };
    return sendPage(reply, (language) => appearancePage(page, language));
  };

  addMultipartForms(app);

  const page = pageRoute(
    { ...ADMINISTRATION, card: { texts: TEXTS, section: "settings", position: 10 } },
    { querystring: Query },
  );
  app.get(APPEARANCE_PATH, page, async ({ query }, reply) => show(reply, { isSaved: query.saved !== undefined }));

  // The role is checked before the body is read into memory.
  const form = { ...formRoute({ ...ADMINISTRATION, isCheckedFirst: true }), bodyLimit: FORM_BYTES };
  app.post(APPEARANCE_PATH, form, async (request, reply) => {
    keepOthersChanges(request.body, storedValues());
    const typed = await typedIn(membersOf(request.body));
    try {
      const changed = translatedIn(request.body).filter(({ isChanged }) => isChanged);
      changed.forEach(checkTexts);
      await call(options, request, "appearance-set", { fields: typed });
      for (const { language, name, introduction } of changed)
        await call(options, request, "translation-set", { language, name, introduction });
    } catch (error) {
      if (request.formToken === "" || !(error instanceof SettingsError)) throw error;
      const field =
        error.code === "INVALID" ? APPEARANCE_FIELDS.find((one) => `/${one}` === error.details.path) : undefined;
      return show(reply.code(400), { isSaved: false, refused: { typed, field } });
    }
    return reply.redirect(`${APPEARANCE_PATH}?saved`, 303);
  });
});

function typedTexts({ value, owner }: Entry<TranslationSetting>, body: Readonly<Record<string, unknown>>) {
  const textOf = (field: "name" | "introduction"): string => {
    const typed = body[`${field}.${value.language}`];
    return typeof typed === "string" ? typed.replaceAll("\r\n", "\n").trim() : (value[field] ?? "");
  };
  const [name, introduction] = [textOf("name"), textOf("introduction")];
  const isChanged = name !== (value.name ?? "") || introduction !== (value.introduction ?? "");
  return { language: value.language, name, introduction, owner, isChanged };
}

/** Called before anything is saved, because the form is saved by several operations. */
function checkTexts({ language, name, introduction, owner }: TranslatedTexts): void {
  if (owner !== "user") throw new SettingsError("OTHER_OWNER", { kind: "translations", key: language, owner });
  const found = entryProblem("translations", {
    language,
    ...(name && { name }),
    ...(introduction && { introduction }),
  });
  if (found !== undefined) throw new SettingsError("INVALID", { kind: "translations", ...found });
}

async function typedIn(body: Readonly<Record<string, unknown>>): Promise<TypedAppearance> {
  const texts = APPEARANCE_FIELDS.flatMap((field) => {
    const value = body[field];
    // A colour picker and a list cannot be left empty.
    return typeof value === "string" ? [[field, value === TYPED_DEFAULTS[field] ? "" : value] as const] : [];
  });
  return { ...Object.fromEntries(texts), logo: await logoIn(body) };
}

/** A file field without a file leaves the logo as it is. */
async function logoIn({ logo, removeLogo }: Readonly<Record<string, unknown>>): Promise<string | undefined> {
  if (logo instanceof Blob && logo.size > 0) return Buffer.from(await logo.arrayBuffer()).toString("base64");
  return removeLogo === undefined ? undefined : "";
}
