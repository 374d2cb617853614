/** Says what a change will do, on a page and on the command line. Pure. */

import type { Accepted } from "../../../contract/schemas/schema-fields.ts";
import type { Effects, RemovedCopies, Shown } from "../../../model/collections/effects.ts";
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, plainText } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { naming, shownName } from "../../../web/ui/slots.ts";

export const PREVIEW_TEXTS = catalog("previews");

export type ShownEffects = Accepted<Effects>;

/** Whatever is in `shown` comes with a note. */
export function hasEffects({ captures, isCut, files, partners, notes, removedCopies }: ShownEffects): boolean {
  return removedCopies !== undefined || isCut || captures + files + partners.length + notes.length > 0;
}

export function effectsSection(effects: ShownEffects, language: Language): Html {
  const t = PREVIEW_TEXTS[language];
  const { facts, period, partners } = linesOf(effects, language);
  const addresses = effects.addresses.map((address) => html`<li class="url">${address}</li>`);
  return html`<div id="preview">${effects.removedCopies && removedCopiesSection(effects.removedCopies, language)}<h2>${t.heading}</h2><ul>${facts.map((fact) => html`<li>${fact}</li>`)}</ul>
${period && html`<p class="facts">${period}</p><ul>${addresses}</ul>`}
${partners.length === 0 ? undefined : html`<h3>${t.atPartners}</h3><ul>${partners.map(([who, what]) => html`<li><b>${who}</b>: ${what}</li>`)}</ul>`}</div>`;
}

export function effectsText(effects: ShownEffects): string {
  const { facts, period, partners } = linesOf(effects, "en");
  const list = (heading: string | undefined, items: readonly string[]) =>
    items.length === 0 ? [] : [heading, ...items.map((item) => `  ${item}`)];
  const atPartners = partners.map(([who, what]) => plainText(html`${who}: ${what}`));
  return [
    ...facts.map((fact) => plainText(html`${fact}`)),
    ...(effects.removedCopies === undefined ? [] : [removedCopiesText(effects.removedCopies)]),
    ...list(period, effects.addresses),
    ...list(`${PREVIEW_TEXTS.en.atPartners}:`, atPartners),
  ].join("\n");
}

export function removedCopiesSection(copies: Accepted<RemovedCopies>, language: Language): Html {
  return html`${removedLists(copies, language).map(
    ({ heading, items }) =>
      html`<p class="notice"><strong>${heading}</strong></p>${items.length === 0 ? undefined : html`<ul>${items.map((item) => html`<li class="url">${item}</li>`)}</ul>`}`,
  )}`;
}

export function removedCopiesText(copies: Accepted<RemovedCopies>): string {
  // Peers choose the names of files.
  const lineOf = (item: string) => `  ${item.replaceAll(/\s/g, " ")}`;
  return removedLists(copies, "en")
    .flatMap(({ heading, items }) => [heading, ...items.map(lineOf)])
    .join("\n");
}

function removedLists({ promised, last, isCut, files }: Accepted<RemovedCopies>, language: Language) {
  const t = PREVIEW_TEXTS[language].removed;
  const nameOf = ({ hash, filename }: (typeof files)[number]) =>
    filename === undefined ? hash : `${filename} (${hash})`;
  const list = (heading: string, count: number, items: readonly string[]) =>
    count === 0 ? [] : [{ heading, items: count > items.length ? [...items, t.more(count - items.length)] : items }];
  const promises = files.flatMap((file) =>
    file.promisedUntil === undefined ? [] : t.until(nameOf(file), FORMATS[language].day(file.promisedUntil)),
  );
  return [
    ...list(t.last(last), last, files.filter(({ isLast }) => isLast).map(nameOf)),
    ...list(t.promised(promised), promised, promises),
    ...(isCut ? [{ heading: t.cut, items: [] }] : []),
  ];
}

/** A command may talk to a later release, whose codes are then shown as they are. */
function linesOf(effects: ShownEffects, language: Language) {
  const t = PREVIEW_TEXTS[language];
  const { captures, isCut, revisits, areRevisitsCut, files, shown, notes } = effects;
  const [first, last] = [effects.first, effects.last].map((time) => time && FORMATS[language].day(time));
  const facts = [
    (captures > 0 || isCut || notes.some(({ code }) => code === "future-captures")) && t.captures(captures, isCut),
    revisits > 0 ? t.revisits(revisits, areRevisitsCut) : areRevisitsCut && t.revisitsUnknown,
    files > 0 && t.files(files, effects.bytes),
    ...shown.map((one) => shownText(one, t)),
    ...notes.map((note) => noteText(note, t)),
    undoText(effects, t),
  ];
  return {
    facts: hasEffects(effects) ? facts.filter((fact) => fact !== false) : [t.nothing],
    period: first && last && (first === last ? t.on(first) : t.between(first, last)),
    partners: effects.partners.map(({ name, collection, effect }) => [
      collection === undefined ? name : html`${name} (${shownName(collection)})`,
      effect in t.partners ? t.partners[effect] : effect,
    ]),
  };
}

function shownText({ collection, audience, captures, isCut }: Shown, t: Texts["previews"]): Html {
  const who = audience in t.audiences ? t.audiences[audience] : audience;
  return naming(
    (name) => (isCut && captures === 0 ? t.shownUncounted(name, who) : t.shown(captures, isCut, name, who)),
    collection,
  );
}

type Note = ShownEffects["notes"][number];

/** The notes whose subject is a collection of this archive. */
const ABOUT_COLLECTION: ReadonlySet<Note["code"]> = new Set([
  "withdrawn-from",
  "erased-from",
  "still-in",
  "fewer-readers",
  "collection-deleted",
  "copy-stays",
  "copy-promised",
  "taken-from-group",
  "becomes-mirror",
  "handed-over",
  "site-care-ends",
  "site-descriptions-lost",
  "settings-apply",
  "restore-ended",
]);

function noteText({ code, subject = "", filename }: Note, t: Texts["previews"]): string | Html {
  if (!(code in t.notes)) return `${code} ${subject}`;
  return ABOUT_COLLECTION.has(code) ? naming(t.notes[code], subject) : t.notes[code](subject, filename);
}

function undoText({ canUndo, partners, notes }: ShownEffects, t: Texts["previews"]): string {
  const has = (wanted: string) => partners.some(({ effect }) => effect === wanted);
  const isMirrored = has("erases") || has("closes");
  const hasBackups = notes.some(({ code, subject }) => code === "bytes-erased" && subject !== undefined);
  if (!canUndo && hasBackups) return isMirrored ? t.onlyFromCopies : t.onlyFromBackups;
  if (!canUndo) return isMirrored ? t.onlyFromPartners : t.cannotUndo;
  const undo = has("hides") ? t.needsConsent : t.canUndo;
  return notes.some(({ code }) => code === "kept-in-trash") ? `${undo} ${t.unlessErased}` : undo;
}
