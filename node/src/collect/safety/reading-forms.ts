/** Recognises forms that only select what a page shows. Polls and shops use `GET` too, so the method is not enough. Pure. */
import { commandIn, isActionLabel, isActionUrl, namesAction } from "./site-actions.ts";
import { anyOf, oneOf, wordsOf } from "./words.ts";

/** A form with the method `GET` and without fields for personal data, as `in-page-controls.js` describes it. */
export interface Form {
  /** Its target, with its hidden fields. */
  readonly address: string;
  /** Of the button that submits it. */
  readonly label: string;
  /** Identifiers and classes, also of that button. */
  readonly names: string;
  /** The names of its lists, radio buttons and check boxes. */
  readonly choices: readonly string[];
}

const READING_LABEL = anyOf(`
  filt(?:er|r)\\S*, sort\\S*, show, view, display, browse, refine, search, find, anzeigen, suchen, afficher, trier, rechercher,
  mostrar, ordenar, buscar, mostra, ordina, cerca, toon, zoeken, pokaż, szukaj, показать`);
const READING_NAME = anyOf("filters?, facets?, sort, sorting, ordering, exposed");
const LIST_FIELD = new RegExp(
  `^(?:filter .*|${oneOf(`
    (?:sort|order) ?(?:by|dir|order), sort, ordering, dir, per ?page, page ?size, limit, view, year, month, category, cat,
    topic, tag, type, genre, subject, region`)})$`,
);
/** They say nothing about what the form does. */
const NEUTRAL_LABEL = /^(?:apply|submit|ok|update)$/;

export function onlyReads({ address, label, names, choices }: Form): boolean {
  const command = wordsOf(commandIn(label));
  if (isActionUrl(address) || namesAction(`${names} ${choices.join(" ")}`)) return false;
  if (isActionLabel(command) && !NEUTRAL_LABEL.test(command)) return false;
  const isList = choices.length > 0 && choices.every((name) => LIST_FIELD.test(wordsOf(name)));
  return isList || READING_LABEL.test(command) || READING_NAME.test(wordsOf(names));
}
