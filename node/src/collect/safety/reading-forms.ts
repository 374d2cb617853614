/** Recognises forms that only select what a page shows. Polls and shops use `GET` too, so the method is not enough. Pure. */
import { COMMAND_NAME } from "./command-urls.ts";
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
  /** The names of the fields into which a reader types. */
  readonly fields: readonly string[];
}

const READING_VERB = oneOf(`
  filt(?:er|r)\\S*, sort(?:ing|ieren|eer|era|uj)?, show, view, display, browse, refine, search, find, anzeigen, suchen, afficher,
  trier, rechercher, mostrar, ordenar, buscar, mostra, ordina, cerca, toon, zoeken, pokaż, szukaj, показать`);
const FILLER = oneOf("all, the, by, now, list, items, events, r[eé]sult\\S*, alle, ergebnisse, les");
/** Any other word may be the command, as in "Show your support" and "Answer and view results". */
const READING_LABEL = new RegExp(`^(?:${FILLER} )*${READING_VERB}(?: (?:${READING_VERB}|${FILLER}))*$`, "u");
const FILTER_LABEL = /^filt(?:er|r)\S* (?:by )?\S+$/;
/** In the names or the address of a form that collects something from its readers. */
const COLLECTING = anyOf(`
  polls?, survey, quiz, answers?, rating, petition, newsletter, feedback, contact, rsvp, booking, cart, e ?mail, phone`);
const READING_NAME = anyOf("filters?, facets?, sort, sorting, ordering, exposed");
const LIST_FIELD = new RegExp(
  `^(?:filter .*|${oneOf(`
    (?:sort|order) ?(?:by|dir|order), sort, ordering, dir, per ?page, page ?size, limit, view, year, month, category, cat,
    topic, tag, type, genre, subject, region`)})$`,
);
/** They say nothing about what the form does. */
const NEUTRAL_LABEL = /^(?:apply|submit|ok|update)$/;

export function onlyReads({ address, label, names, choices, fields }: Form): boolean {
  const command = wordsOf(commandIn(label));
  const allNames = [names, ...choices, ...fields].join(" ");
  if (isActionUrl(address) || namesAction(allNames) || choices.some((name) => COMMAND_NAME.test(name))) return false;
  const url = new URL(address, "http://site.invalid/");
  const hidden = [...url.searchParams.keys()];
  if (COLLECTING.test(wordsOf(`${allNames} ${url.pathname} ${hidden.join(" ")}`))) return false;
  if (isActionLabel(command) && !NEUTRAL_LABEL.test(command)) return false;
  const isList =
    choices.length > 0 && [...choices, ...fields, ...hidden].every((name) => LIST_FIELD.test(wordsOf(name)));
  return isList || READING_LABEL.test(command) || FILTER_LABEL.test(command) || READING_NAME.test(wordsOf(names));
}

/** The form of a field that resembles that of a search. */
export interface FieldForm extends Pick<Form, "label" | "names"> {
  /** Its markup says that it is a search. */
  readonly isDeclared: boolean;
  readonly isPersonal: boolean;
}

/** On the button of a search, these verbs refer to the typed words. */
const SENDING_VERB = new RegExp(
  `^${oneOf("apply, submit, ok, update, clear, reset, send, (?:ab)?senden, envoyer, enviar, invia")}$`,
);

/** A field `q` may also take a question, and a search may be saved as an alert. */
export function onlySearches({ label, names, isDeclared, isPersonal }: FieldForm): boolean {
  const command = wordsOf(String(label));
  if (isPersonal) return false;
  if (isDeclared)
    return !isActionLabel(
      command
        .split(" ")
        .filter((word) => !SENDING_VERB.test(word))
        .join(" "),
    );
  const isNeutral = NEUTRAL_LABEL.test(command.replace(/ (?:search|query)$/, ""));
  return !COLLECTING.test(wordsOf(String(names))) && (isNeutral || !isActionLabel(command));
}
