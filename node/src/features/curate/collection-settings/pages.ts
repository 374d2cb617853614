/** Creates a collection, and edits its description, image and access settings. Pure. */

import type { Explanation } from "../../../archive/catalog/access.ts";
import type { CollectionCosts } from "../../../contract/collections/collection-costs.ts";
import type { CollectionRules } from "../../../contract/collections/collection-rules.ts";
import type { CollectionDescription } from "../../../contract/collections/collection-settings.ts";
import { MAX_HOLDERS } from "../../../contract/collections/custody.ts";
import { IMAGE_LIMITS, IMAGE_TYPES } from "../../../contract/collections/raster-image.ts";
import { MAX_DATE_CHARS, writtenDate } from "../../../contract/input/date-input.ts";
import { PAGE_NAMES } from "../../../model/collections/page-names.ts";
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, successNotice } from "../../../web/ui/elements.ts";
import { hiddenFields } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf, unsavedInputGuard } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { COLLECTION_IMAGE_PATH, collectionImagePath, viewLink } from "../../../web/ui/paths.ts";
import { importPath } from "../../collect/sites/table/paths.ts";
import { type HolderEffects, holderEffects, holdersLink } from "../../federate/holders/pages.ts";
import { notesPath } from "../../read/site-list/paths.ts";
import { effectsSection, type ShownEffects } from "../change-previews/effect-items.ts";
import { REVIEW } from "../change-previews/pages.ts";
import { type CustodySection, custodyForm, custodySummary } from "./custody-forms.ts";
import { fieldsOf, QUOTA_PATTERN } from "./forms.ts";
import type { CollectionView } from "./schemas.ts";

export const TEXTS = catalog("collectionSettings");

export const COLLECTION_SETTINGS_PATH = "/collection";
export const PUBLIC_NAME_PATH = `${COLLECTION_SETTINGS_PATH}/public-name`;
export const LIFT_PATH = `${COLLECTION_SETTINGS_PATH}/lift`;
export const DELETION_PATH = `${COLLECTION_SETTINGS_PATH}/delete`;

export interface CollectionSettingsPage {
  /** For a new collection, the name as typed so far. */
  readonly name: string;
  readonly isNew: boolean;
  readonly description: CollectionDescription;
  /** The description with its declared fields, if users have changed any of them. */
  readonly asDeclared?: CollectionDescription | undefined;
  /** The rules in force, if they are stricter than `rules`. Only for administrators of the archive. */
  readonly inherited?: CollectionRules | undefined;
  readonly names?: Pick<CollectionView, "publicName" | "formerNames">;
  readonly imageHash: string | undefined;
  readonly rules: CollectionRules & CollectionCosts;
  /** Where the access settings are managed; absent: on this page. */
  readonly owner: CollectionOwner | undefined;
  /** Whether the user may change the access settings. */
  readonly isManageable: boolean;
  readonly canFeature: boolean;
  readonly isDeletable: boolean;
  /** Only for those who may change the access settings. */
  readonly custody: CustodySection | undefined;
  readonly check?: RuleCheck | undefined;
  /** What the typed settings would take away. */
  readonly preview?: ShownEffects;
  readonly effects?: HolderEffects | undefined;
  /** The collection is private, whatever these settings say, because its latest rules may be lost. */
  readonly isClosed?: boolean;
  /** The settings themselves hide everything, by an embargo that the archive has set. */
  readonly isClosedByEmbargo?: boolean;
  readonly error?: SettingsError;
  readonly saved?: "settings" | "image" | undefined;
  /** The fields before the user changed any. */
  readonly stored: Readonly<Record<string, string>>;
  readonly formToken: string;
}

/** A URL and a date as typed, and what the saved rules decide for them, or which field is invalid. */
export interface RuleCheck {
  readonly url: string;
  readonly date: string;
  readonly result: (Explanation & { readonly timestamp: string }) | "url" | "date";
}

export interface SettingsError {
  readonly kind: keyof Texts["collectionSettings"]["errors"];
  /** The rejected input, or the limit that it exceeds. */
  readonly value?: string;
}

export interface CollectionOwner {
  readonly kind: "kubernetes" | "file";
  /** Name of the ArchiveNode. */
  readonly archive: string;
}

export function collectionSettingsPath(name: string): string {
  return `${COLLECTION_SETTINGS_PATH}?name=${name}`;
}

export function collectionSettingsPage(page: CollectionSettingsPage, language: Language): string {
  const t = TEXTS[language];
  const { name, isNew, owner, isManageable, error } = page;
  const access = owner === undefined && isManageable ? rulesFields(page, language) : readOnlyRules(page, language);
  const sections = isNew
    ? html`<div class="fields">${access}</div>`
    : html`<input type="hidden" name="name" value="${name}">${openedField(page.stored)}
${descriptionFields(page, language)}
<section aria-labelledby="rules"><h2 id="rules">${t.access.heading}</h2><div class="fields">${access}</div></section>`;
  const isUnsaved =
    page.preview !== undefined || (error !== undefined && !/^(?:image|custody|public-name)-/.test(error.kind));
  // One form, so that each of its buttons saves both the description and the access settings.
  const main = html`<h1>${isNew ? t.newCollection : t.heading(viewLink(name, language))}</h1>
${errorNotice(error && t.errors[error.kind](subjectOf(error)))}${closedNotices(page, language)}${savedNotice(page, language)}${sitesLinks(page, language)}${isNew ? undefined : pageNameNotice(page, language)}${overriddenNotice(page, language)}${inheritedSection(page, language)}
<form method="post" action="${COLLECTION_SETTINGS_PATH}"${isUnsaved ? html` data-unsaved` : undefined}>${formTokenField(page.formToken)}${sections}</form>
${isNew ? undefined : html`${custodySection(page, language)}${checkForm(page, language)}${publicNameSection(page, language)}${imageForm(page, language)}${deletionLink(page, language)}${unsavedInputGuard(language)}`}`;
  return pageOf({ language, title: isNew ? t.newCollection : t.title, main, query: "" });
}

function closedNotices({ isClosed, isClosedByEmbargo }: CollectionSettingsPage, language: Language): Html {
  const t = catalog("collectionSettings")[language];
  const inDoubt = isClosed === true ? errorNotice(t.closed) : undefined;
  return html`${inDoubt}${isClosedByEmbargo === true ? errorNotice(t.closedByEmbargo) : undefined}`;
}

function sitesLinks({ name, isNew }: CollectionSettingsPage, language: Language): Html | undefined {
  if (isNew) return undefined;
  const t = catalog("siteTable")[language];
  return html`<p class="actions"><a href="${importPath(name)}">${t.import.title}</a><a href="${notesPath(name)}">${catalog("collections")[language].describeSites}</a></p>`;
}

function savedNotice({ saved, rules }: CollectionSettingsPage, language: Language): Html | undefined {
  if (saved === undefined) return undefined;
  const t = TEXTS[language];
  return successNotice(`${saved === "image" ? t.image.saved : t.saved} ${t.access.summary(t.readers[rules.access])}`);
}

/** Its button sends the declared values as if the user had typed them. */
function overriddenNotice(
  { name, asDeclared, formToken }: CollectionSettingsPage,
  language: Language,
): Html | undefined {
  if (asDeclared === undefined) return undefined;
  const t = TEXTS[language].description;
  const { title, text, isFeatured, isSilent } = asDeclared;
  const fields = hiddenFields({
    name,
    title,
    text,
    ...(isFeatured && { featured: "on" }),
    ...(isSilent && { silent: "on" }),
  });
  return html`<form method="post" action="${COLLECTION_SETTINGS_PATH}">${formTokenField(formToken)}${fields}
<p class="notice">${t.overridden}</p><p><button class="minor">${t.restore}</button></p></form>`;
}

function inheritedSection(
  { name, inherited, owner, formToken }: CollectionSettingsPage,
  language: Language,
): Html | undefined {
  if (inherited === undefined) return undefined;
  const t = TEXTS[language].inherited;
  return html`<section aria-labelledby="inherited"><h2 id="inherited">${t.heading}</h2><p class="notice">${t.text}</p><pre>${yamlOf(name, inherited, owner)}</pre>
<form method="post" action="${LIFT_PATH}${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="name" value="${name}"><p><button class="minor">${t.lift}</button></p></form></section>`;
}

function pageNameNotice({ name, names }: CollectionSettingsPage, language: Language): Html | undefined {
  const inLinks = names?.publicName ?? name;
  if (!PAGE_NAMES.includes(inLinks)) return undefined;
  return html`<p class="notice">${TEXTS[language].publicName.isPage(inLinks)}</p>`;
}

function publicNameSection(page: CollectionSettingsPage, language: Language): Html | undefined {
  const { name, owner, canFeature: isOfArchive, names: { publicName = "", formerNames } = {} } = page;
  if (!isOfArchive) return undefined;
  const t = TEXTS[language].publicName;
  const content =
    owner === undefined
      ? html`<form class="fields" method="post" action="${PUBLIC_NAME_PATH}">${formTokenField(page.formToken)}<input type="hidden" name="name" value="${name}">
<label for="public-name">${t.label}</label><input id="public-name" name="publicName" value="${publicName}" maxlength="63" pattern="[a-z0-9]([\\-_a-z0-9]*[a-z0-9])?" autocapitalize="none" spellcheck="false" aria-describedby="public-name-hint">
<p class="hint" id="public-name-hint">${t.hint}</p>
<button>${t.save}</button></form>`
      : html`<p><code>publicName: ${publicName || "–"}</code> ${howToChange(owner, language)}</p>`;
  return html`<section aria-labelledby="names"><h2 id="names">${t.heading}</h2>${content}${formerNames && html`<p>${t.former(formerNames.join(", "))}</p>`}</section>`;
}

function descriptionFields(
  { description, isManageable, canFeature, owner }: CollectionSettingsPage,
  language: Language,
): Html {
  const t = TEXTS[language].description;
  return html`<section aria-labelledby="description"><h2 id="description">${t.heading}</h2>${owner && html`<p class="hint">${t.declaredHint}</p>`}
<div class="fields">
<label for="title">${t.title}</label><input id="title" name="title" value="${description.title}" maxlength="200">
<label for="text">${t.text}</label><textarea id="text" name="text" rows="6" maxlength="10000">${description.text}</textarea>
<label for="language">${t.language}</label><input id="language" name="language" value="${description.language}" maxlength="35" pattern="[A-Za-z]{2,8}(-[A-Za-z0-9]{1,8})*" aria-describedby="language-hint">
<p class="hint" id="language-hint">${t.languageHint}</p>
<label for="contact">${t.contact}</label><input id="contact" name="contact" value="${description.contact}" maxlength="300" aria-describedby="contact-hint">
<p class="hint" id="contact-hint">${t.contactHint}</p>
<label for="licence">${t.licence}</label><input id="licence" name="licence" value="${description.licence}" maxlength="300" aria-describedby="licence-hint">
<p class="hint" id="licence-hint">${t.licenceHint}</p>
<label class="tick"><input type="checkbox" name="featured"${description.isFeatured === true ? html` checked` : undefined}${canFeature ? undefined : html` disabled`}> ${t.featured}</label>
<label class="tick"><input type="checkbox" name="silent"${description.isSilent === true ? html` checked` : undefined}${isManageable ? undefined : html` disabled`}> ${t.silent}</label>
<button name="do" value="review">${t.save}</button></div></section>`;
}

function custodySection(page: CollectionSettingsPage, language: Language): Html | undefined {
  const { custody, owner } = page;
  if (custody === undefined) return undefined;
  const t = TEXTS[language].custody;
  const content =
    owner === undefined
      ? custodyForm(page, custody, t)
      : html`${custodySummary(custody, t)}<p>${howToChange(owner, language)}</p>`;
  return html`<section aria-labelledby="custody"><h2 id="custody">${t.heading}</h2>${holdersLink(page.name, language)}${content}</section>`;
}

function howToChange({ kind, archive }: CollectionOwner, language: Language): Html {
  const t = TEXTS[language].access;
  return kind === "kubernetes" ? t.inKubernetes(`kubectl edit archivenode ${archive}`) : t.inFile;
}

function checkForm({ name, isManageable, check }: CollectionSettingsPage, language: Language): Html | undefined {
  if (!isManageable) return undefined;
  const t = TEXTS[language].check;
  return html`<section aria-labelledby="check"><h2 id="check">${t.heading}</h2>${check && checkResult(check, language)}
<form class="fields" action="${COLLECTION_SETTINGS_PATH}#check"><input type="hidden" name="name" value="${name}">
<label for="url">${t.url}</label><input id="url" name="url" value="${check?.url ?? ""}" required maxlength="2048" inputmode="url" autocapitalize="none" spellcheck="false">
<label for="date">${t.date}</label><input id="date" name="date" value="${check?.date ?? ""}" maxlength="${MAX_DATE_CHARS}" aria-describedby="date-hint">
<p class="hint" id="date-hint">${t.dateHint}</p>
<button class="minor">${t.submit}</button></form></section>`;
}

function checkResult({ result }: RuleCheck, language: Language): Html | undefined {
  const t = TEXTS[language].check;
  if (typeof result === "string") return errorNotice(t.invalid[result]);
  const { outcome, rule, timestamp } = result;
  const reason =
    rule === undefined || outcome === "embargo" ? undefined : html` ${t.rule} <code class="url">${rule}</code>`;
  const text = html`${t.outcomes[outcome](writtenDate(timestamp))}${reason}`;
  return outcome === "shown" ? successNotice(text) : html`<p class="notice" role="status">${text}</p>`;
}

function deletionLink({ name, isDeletable }: CollectionSettingsPage, language: Language): Html | undefined {
  if (!isDeletable) return undefined;
  const t = TEXTS[language].deletion;
  return html`<section aria-labelledby="deletion"><h2 id="deletion">${t.title}</h2><p><a href="${DELETION_PATH}?name=${name}">${t.link}</a></p></section>`;
}

function imageForm({ name, imageHash, formToken }: CollectionSettingsPage, language: Language): Html {
  const t = TEXTS[language].image;
  const current =
    imageHash === undefined
      ? undefined
      : html`<form class="fields" method="post" action="${COLLECTION_IMAGE_PATH}/remove${REVIEW}?name=${name}">${formTokenField(formToken)}
<img class="cover" src="${collectionImagePath(name, imageHash)}" alt="${t.current}"><button class="minor danger">${t.remove}</button></form>`;
  return html`<section aria-labelledby="image-heading"><h2 id="image-heading">${t.heading}</h2>${current}
<form class="fields" method="post" action="${COLLECTION_IMAGE_PATH}?name=${name}" enctype="multipart/form-data">${formTokenField(formToken)}
<label for="image">${t.file}</label><input id="image" name="image" type="file" accept="${IMAGE_TYPES.join(",")}" required aria-describedby="image-hint">
<p class="hint" id="image-hint">${t.hint(FORMATS[language].size(IMAGE_LIMITS.bytes), IMAGE_LIMITS.sidePixels)}</p>
<button>${t.upload}</button></form></section>`;
}

function rulesFields(page: CollectionSettingsPage, language: Language): Html {
  const { name, isNew, description, rules, preview, error } = page;
  const { access: t, readers } = TEXTS[language];
  const options = Object.entries(readers).map(
    ([access, text]) =>
      html`<option value="${access}"${access === rules.access ? html` selected` : undefined}>${text}</option>`,
  );
  const nameField = isNew
    ? html`<input type="hidden" name="new" value="true"><label for="name">${t.name}</label>
<input id="name" name="name" value="${name}" required maxlength="63" pattern="[a-z0-9]([\\-_a-z0-9]*[a-z0-9])?" autocapitalize="none" spellcheck="false" aria-describedby="name-hint">
<p class="hint" id="name-hint">${t.nameHint}</p>
<label for="title">${TEXTS[language].description.title}</label><input id="title" name="title" value="${description.title}" maxlength="200">`
    : undefined;
  const fields = fieldsOf({ description, rules });
  const states = Object.entries(t.fullTextStates).map(
    ([state, text]) =>
      html`<option value="${state}"${state === fields.fullText ? html` selected` : undefined}>${text}</option>`,
  );
  const further = html`<label for="networks">${t.networks}</label><textarea id="networks" name="networks" rows="2" spellcheck="false" aria-describedby="networks-hint">${fields.networks}</textarea>
<p class="hint" id="networks-hint">${t.networksHint}</p>
<label for="embargo">${t.embargo}</label><input id="embargo" name="embargo" type="number" min="0" max="36500" required value="${fields.embargo}">
<label for="exclude">${t.exclude}</label><textarea id="exclude" name="exclude" rows="5" spellcheck="false" aria-describedby="exclude-hint">${fields.exclude}</textarea>
<p class="hint" id="exclude-hint">${t.excludeHint}</p>
<label for="visibility-rules">${t.rules}</label><textarea id="visibility-rules" name="rules" rows="5" spellcheck="false" autocapitalize="none" aria-describedby="rules-hint">${fields.rules}</textarea>
<p class="hint" id="rules-hint">${t.rulesHint}</p>
<label for="full-text">${t.fullText}</label><select id="full-text" name="fullText" aria-describedby="full-text-hint">${states}</select>
<p class="hint" id="full-text-hint">${t.fullTextHint}</p>
<label for="quota">${t.quota}</label><input id="quota" name="quota" value="${fields.quota}" pattern="${QUOTA_PATTERN}" maxlength="40" spellcheck="false" aria-describedby="quota-hint">
<p class="hint" id="quota-hint">${t.quotaHint}</p>`;
  const folded = html`<details${error === undefined ? undefined : html` open`}><summary>${t.further}</summary><div class="fields">${further}</div></details>`;
  return html`${nameField}
<label for="access">${t.readers}</label><select id="access" name="access">${options}</select>
${isNew ? folded : further}
${preview && html`<div role="status">${effectsSection(preview, language)}</div>`}
${page.effects && holderEffects(page.effects, language)}${isNew ? undefined : html`<p class="hint">${t.sentToMirrors}</p>`}
<p class="actions">${isNew ? undefined : html`<button class="minor" name="do" value="preview" formaction="${COLLECTION_SETTINGS_PATH}#preview">${t.preview}</button>`}<button name="do" value="review">${isNew ? t.create : t.save}</button></p>`;
}

function readOnlyRules({ name, rules, owner }: CollectionSettingsPage, language: Language): Html {
  const { access: t, readers } = TEXTS[language];
  const summary = t.summary(readers[rules.access]);
  if (owner === undefined) return html`<p>${summary} ${t.administratorsOnly}</p>`;
  return html`<p>${summary} ${howToChange(owner, language)}</p><pre>${yamlOf(name, rules, owner)}</pre><p class="hint">${t.sentToMirrors}</p>`;
}

function yamlOf(
  name: string,
  { access, embargoSeconds, exclude, visibilityRules, networks, fullText, quota }: CollectionRules & CollectionCosts,
  owner: CollectionOwner | undefined,
): string {
  const isKubernetes = owner?.kind === "kubernetes";
  const embargo = isKubernetes ? `embargo: ${embargoSeconds}s` : `embargoSeconds: ${embargoSeconds}`;
  const lines = [
    "collections:",
    `  - name: ${name}`,
    `    access: ${access}`,
    ...(embargoSeconds === 0 && isKubernetes ? [] : [`    ${embargo}`]),
    `    exclude: ${JSON.stringify(exclude)}`,
    ...(visibilityRules ?? []).flatMap((rule, at) => [
      ...(at === 0 ? ["    visibilityRules:"] : []),
      `      - ${rule}`,
    ]),
    ...(networks === undefined ? [] : [`    networks: ${JSON.stringify(networks)}`]),
    ...(fullText === false ? ["    fullText: false"] : []),
    ...(quota === undefined ? [] : [`    quota: ${quota}`]),
  ];
  return (isKubernetes ? ["spec:", ...lines.map((line) => `  ${line}`)] : lines).join("\n");
}

function subjectOf({ kind, value = "" }: { readonly kind: string; readonly value?: string | undefined }): string {
  return kind === "custody-too-many" ? String(MAX_HOLDERS) : value;
}
