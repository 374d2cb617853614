/** The notice that names the archives whose captures a page may lack. Pure. */

import type { MissingArchive } from "../../archive/services/archive-outcomes.ts";
import { catalog } from "./catalog.ts";
import { joined } from "./elements.ts";
import { type Html, html } from "./html.ts";
import type { Language } from "./language.ts";
import { calendarPath } from "./paths.ts";

const TEXTS = catalog("missingArchives");
const MAX_NAMES = 5;

export interface WithMissing {
  readonly missing?: readonly MissingArchive[] | undefined;
  /** With it, the name of a Memento or CDX archive leads to that archive's captures. */
  readonly url?: string | undefined;
}

export const isIncomplete = ({ missing = [] }: WithMissing): boolean => missing.length > 0;

export function missingNotice(page: WithMissing, language: Language): Html | undefined {
  return isIncomplete(page) ? html`<p class="notice" role="status">${missingText(page, language)}</p>` : undefined;
}

export function missingText({ missing = [], url }: WithMissing, language: Language): Html {
  const t = TEXTS[language];
  const nameOf = ({ name, view }: MissingArchive): Html =>
    view && url ? html`<a href="${calendarPath(view, url)}"><bdi>${name}</bdi></a>` : html`<bdi>${name}</bdi>`;
  const { silent = [], refusing = [] } = Object.groupBy(missing, (one) => (one.hasRefused ? "refusing" : "silent"));
  const named = silent.filter(({ name }) => name !== undefined).slice(0, MAX_NAMES);
  const names = joined([...named.map(nameOf), named.length < silent.length ? t.others : undefined], ", ");
  return joined(
    [silent.length > 0 ? t.silent(names) : undefined, ...refusing.map((one) => t.refusing(nameOf(one)))],
    " ",
  );
}
