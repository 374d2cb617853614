/** The form for the appearance of the archive. A field of another owner is shown, but cannot be changed. Pure. */

import type { AppearanceRow, TypedAppearance } from "../../../archive/settings/appearance-fields.ts";
import { IMAGE_TYPES } from "../../../contract/collections/raster-image.ts";
import {
  APPEARANCE_DEFAULTS,
  APPEARANCE_LIMITS,
  type AppearanceField,
  archiveNodeField,
  LINK_FIELDS,
  SEARCH_ENGINE_MODES,
  THUMBNAIL_MODES,
} from "../../../contract/settings/appearance.ts";
import type { Logo } from "../../../web/ui/appearance.ts";
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, successNotice } from "../../../web/ui/elements.ts";
import { ownerNote } from "../../../web/ui/entries.ts";
import { checkboxField, inputField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { LANGUAGE_ATTRIBUTES, LANGUAGE_NAMES, type Language, tagOf } from "../../../web/ui/language.ts";
import { LAYOUT_TEXTS, pageOf } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { ROBOTS_PATH } from "../../../web/ui/paths.ts";

export const TEXTS = catalog("appearance");
export const APPEARANCE_PATH = "/_appearance";
export const TYPED_DEFAULTS: TypedAppearance = {
  ...APPEARANCE_DEFAULTS,
  rateLimit: String(APPEARANCE_DEFAULTS.rateLimit),
};

const NAME_ATTRIBUTES = html`maxlength="${APPEARANCE_LIMITS.name}" autocomplete="off"`;

/** The name and the introduction in an added language. Their controls are `name.fr` and `introduction.fr`. */
export interface TranslatedTexts {
  readonly language: string;
  readonly name: string;
  readonly introduction: string;
  readonly owner: AppearanceRow["owner"];
}

export interface AppearancePage {
  readonly languages: readonly Language[];
  readonly translated: readonly TranslatedTexts[];
  readonly rows: readonly AppearanceRow[];
  /** The saved values of the fields. */
  readonly stored: Readonly<Record<string, string | undefined>>;
  readonly logo: Logo | undefined;
  readonly formToken: string;
  readonly isSaved: boolean;
  /** Without a field, one of them has got another owner since the form was loaded. */
  readonly refused?: { readonly typed: TypedAppearance; readonly field: AppearanceField | undefined };
}

interface Control {
  readonly name: string;
  readonly label: string;
  readonly value: string;
  readonly hint: Part;
  readonly isOwn: boolean;
  readonly state: Html;
}
type ControlOf = (field: AppearanceField, hint?: Part) => Control;

export function appearancePage(page: AppearancePage, language: Language): string {
  const t = TEXTS[language];
  const control: ControlOf = (field, hint) => controlOf(page, field, hint, language);
  const links = LINK_FIELDS.map((field) =>
    linkField(control(field, field === "contactUrl" ? t.hints.contact : undefined)),
  );
  const main = html`<h1>${t.card.title}</h1>${notice(page, language)}
<form class="appearance" method="post" action="${APPEARANCE_PATH}" enctype="multipart/form-data">${formTokenField(page.formToken)}${openedField(page.stored)}
${section("texts", t.sections.texts, [
  input(control("name", t.hints.name), NAME_ATTRIBUTES),
  paragraphs(control("introduction", t.hints.introduction)),
  input(
    control("languages", t.hints.languages),
    html`autocomplete="off" placeholder="${page.languages.map(tagOf).join()}"`,
  ),
  page.languages.map((offered) => translatedFields(page, offered, language)),
])}
${section("design", t.sections.design, [
  logoField(control("logo", t.hints.logo), page.logo, language),
  input(control("accentColor", t.hints.accentColor), html`type="color"`),
])}
${section("links", t.sections.links, links)}
${section("robots", t.sections.searchEngines, modeField(control("searchEngines", t.hints.searchEngines(ROBOTS_PATH)), SEARCH_ENGINE_MODES, language))}
${section("thumbnails", t.sections.thumbnails, modeField(control("renderThumbnails", t.hints.renderThumbnails), THUMBNAIL_MODES, language))}
${section("caching", t.sections.caching, input(control("cacheLifetime", t.hints.cacheLifetime), html`maxlength="4" autocomplete="off"`))}
${section("limits", t.sections.limits, input(control("rateLimit", t.hints.rateLimit), html`inputmode="numeric" maxlength="7" autocomplete="off"`))}
${page.rows.some(({ owner }) => owner === "user") ? html`<p class="save"><button>${t.save}</button></p>` : undefined}</form>`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

/** The name and the introduction in one of the archive's languages. They are folded away while both are empty. */
function translatedFields(page: AppearancePage, offered: Language, language: Language): Html | undefined {
  const [name, introduction] = translatedControls(page, tagOf(offered), language);
  if (name === undefined || introduction === undefined) return undefined;
  const lang = LANGUAGE_ATTRIBUTES[offered];
  return html`<details class="how"${name.value || introduction.value ? html` open` : undefined}><summary lang="${tagOf(offered)}">${LANGUAGE_NAMES[offered]}</summary>
<div class="fields">${input(name, html`${NAME_ATTRIBUTES} ${lang}`)}${paragraphs(introduction, lang)}</div></details>`;
}

function translatedControls(page: AppearancePage, tag: string, language: Language): readonly Control[] {
  const t = TEXTS[language];
  const added = page.translated.find((one) => one.language === tag);
  const isSet = Boolean(added?.name || added?.introduction);
  if (tag === "de" && !isSet)
    return (["germanName", "germanIntroduction"] as const).map((field) =>
      controlOf(page, field, t.hints.german, language),
    );
  if (added === undefined || (tag === "en" && !isSet)) return [];
  const note = ownerNote(added.owner, { file: "translations", operator: "spec.translations" }, language);
  return (["name", "introduction"] as const).map((field) => ({
    name: `${field}.${tag}`,
    label: `${t.labels[field]} (${FORMATS[language].language(tag)})`,
    value: added[field],
    hint: note ?? t.hints.translated,
    isOwn: note === undefined,
    state: note === undefined ? html`` : html`disabled`,
  }));
}

function notice({ isSaved, refused }: AppearancePage, language: Language): Html | undefined {
  const t = TEXTS[language];
  if (refused === undefined) return isSaved ? successNotice(t.saved) : undefined;
  const { field, typed } = refused;
  if (field === undefined) return errorNotice(t.otherOwner);
  const problems: Readonly<Partial<Record<AppearanceField, string>>> = t.problems;
  const problem = problems[field] ?? (field.endsWith("Url") ? t.badLink : t.badValue);
  const again = field !== "logo" && typed.logo ? ` ${t.chooseLogoAgain}` : undefined;
  return errorNotice(html`${t.notSaved} <a href="#${field}">${labelOf(field, language)}</a>: ${problem}${again}`);
}

function labelOf(field: AppearanceField, language: Language): string {
  return { ...TEXTS[language].labels, ...LAYOUT_TEXTS[language].links }[field];
}

function controlOf({ rows, refused }: AppearancePage, field: AppearanceField, hint: Part, language: Language): Control {
  const { value = "", owner = "user" } = rows.find((row) => row.field === field) ?? {};
  const places = { file: `appearance.${field}`, operator: `spec.appearance.${archiveNodeField(field)}` };
  const isOwn = owner === "user";
  const typed = isOwn ? refused?.typed[field] : undefined;
  return {
    name: field,
    label: labelOf(field, language),
    value: (typed ?? value) || (TYPED_DEFAULTS[field] ?? ""),
    hint: ownerNote(owner, places, language) ?? hint,
    isOwn,
    state: isOwn ? html`aria-invalid="${String(refused?.field === field)}"` : html`disabled`,
  };
}

function section(id: string, { title, text }: { readonly title: string; readonly text: string }, fields: Part): Html {
  return html`<section aria-labelledby="${id}-title"><div><h2 id="${id}-title">${title}</h2><p class="hint">${text}</p></div>
<div class="fields">${fields}</div></section>`;
}

function input(control: Control, attributes: Html): Html {
  return inputField(
    { ...control, attributes: html`${attributes} ${control.state}` },
    { [control.name]: control.value },
  );
}

function linkField(control: Control): Html {
  return input(control, html`inputmode="url" maxlength="${APPEARANCE_LIMITS.url}" placeholder="https://"`);
}

function paragraphs({ name, label, value, hint, state }: Control, attributes?: Html): Html {
  return html`<label for="${name}">${label}</label>
<textarea id="${name}" name="${name}" rows="3" maxlength="${APPEARANCE_LIMITS.introduction}" aria-describedby="${name}-hint" ${attributes} ${state}>${value}</textarea>
<p class="hint" id="${name}-hint">${hint}</p>`;
}

function logoField(control: Control, logo: Logo | undefined, language: Language): Html {
  const t = TEXTS[language];
  const file = input({ ...control, value: "" }, html`type="file" accept="${IMAGE_TYPES.join(",")}"`);
  if (logo === undefined) return file;
  const remove = control.isOwn ? checkboxField({ name: "removeLogo", label: t.removeLogo }, {}) : undefined;
  return html`${file}<div class="current-logo"><img class="logo" src="${logo.path}" alt="${t.currentLogo}">${remove}</div>`;
}

function modeField(
  { name, label, value, hint, isOwn }: Control,
  modes: readonly (keyof Texts["appearance"]["modes"])[],
  language: Language,
): Html {
  const choices = modes.map((mode) => {
    const { title, text } = TEXTS[language].modes[mode];
    return html`<label class="tick"><input type="radio" name="${name}" value="${mode}"${mode === value ? html` checked` : undefined}><span><b>${title}</b> <span class="hint">${text}</span></span></label>`;
  });
  return html`<fieldset id="${name}"${isOwn ? undefined : html` disabled`}><legend>${label}</legend>${choices}</fieldset><p class="hint">${hint}</p>`;
}
