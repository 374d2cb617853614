/**
 * Recognises controls and their URLs that may change something on a site, even with `GET`. One word is enough here:
 * unlike a link, a control is not expected to be safe. Pure.
 */
import { COMMAND_NAME, isCommandUrl, MAX_COMMAND_WORDS, SEARCH_NAME, STATIC_FILE } from "./command-urls.ts";
import { anyOf, decodedPath, wordsOf } from "./words.ts";

/** Unambiguous, so they also count in URLs and class names. */
const ACTIONS = anyOf(`
  (?:user ?)?(?:log|sign) ?(?:out|off), end session, delete, remove, destroy, erase, purge, trash, discard, revoke,
  deactivate, unsubscribe, subscribe, unfollow, unlike, unstar, unwatch, (?:up|down)?vote, approve, reject, unpublish,
  ban, checkout, add ?to ?(?:cart|basket|bag|wishlist), mark (?:all )?(?:as )?(?:un)?read, rollback, shutdown, reboot,
  abmelden, ausloggen, l(?:ö|oe)schen, entfernen, abbestellen, kündigen, d[ée]connexion, d[ée]connecter, supprimer,
  cerrar ?sesi[oó]n, eliminar, borrar, excluir, elimina, esci, uitloggen, verwijder\\S*, wyloguj, usuń, выйти, выход, удалить`);

/** Also common in names of files and classes, so they count only in labels and as the value of `action=`. */
const VERBS = anyOf(`
  add, create, save, send, submit, post, publish, upload, apply, confirm, yes, ok, accept, decline, cancel, clear, empty,
  reset, restore, revert, undo, update, rename, move, merge, archive, block, report, flag, like, dislike, follow, star,
  watch, favou?rite, bookmark, pin, rate, join, leave, invite, enable, disable, activate, install, uninstall, restart, stop,
  buy, order, pay, purchase, donate, book, reserve, register, sign ?up, exit, quit, speichern, senden, absenden,
  bestätigen, ja, kaufen, bestellen, hinzufügen, zurücksetzen, folgen, enregistrer, envoyer, confirmer, acheter, ajouter,
  guardar, enviar, confirmar, comprar, añadir, salir, sair, salva, invia, opslaan`);

/** These scripts have no spaces between words. */
const UNSPACED = /退出|登出|注销|删除|刪除|削除|ログアウト|로그아웃|삭제/;
/** Elsewhere it is a Spanish or Italian word. */
const SHORT_DELETE = /^del(?:$|\.)|(?:btn|button|icon)[-_]del\b/i;
/** Sites protect the `GET` requests that change something with such parameters. */
const TOKEN_NAME = /csrf|xsrf|nonce|sesskey|authenticity_token|^_method$/i;

/** Labels for screen readers say how a control is operated, as in "Name: activate to sort". */
const INSTRUCTION = /(?:^| )(?:activate|click|press|tap)(?: here| enter)? to /;
const SORTING = /^(?:sort|(?:invert|reverse|remove|cancel|change) (?:the )?sort(?:ing)?)(?= |$)/;
/** What a label asks for besides sorting. */
const FURTHER_COMMAND = / (?:and|then) .*| save(?= |$)/;
/** Otherwise "activate" is the command, as in "Activate to get alerts". */
const ACTIVATION = /(?:^| )activate (?!to (?:show|view|open|expand)(?= |$))/;
/** These verbs then change only what the page shows. */
const CHANGE_OF_VIEW = /^(?:apply|clear|reset|update) (?:all |the )?(?=(?:filters?|sort|sorting)$)/;

/** The part of a label that says what its control does. The name of a column that it sorts, such as "Rate", is none. */
export function commandIn(label: string): string {
  const words = wordsOf(label);
  const parts = words.split(INSTRUCTION);
  const last = parts.at(-1) ?? "";
  const isSorting = parts.length > 1 ? SORTING.test(last) : last.startsWith("sort by ");
  const rest = [...parts.slice(0, -1), last.replace(SORTING, "")].join(" ");
  if (isSorting && !namesAction(rest) && !isActionLabel(FURTHER_COMMAND.exec(` ${rest}`)?.[0] ?? "")) return "sort";
  if (ACTIVATION.test(words)) return label;
  const command = parts.join(" ").trim().replace(CHANGE_OF_VIEW, "");
  return command === words ? label : command;
}

/** @param names - identifiers, class names or paths */
export const namesAction = (names: string): boolean =>
  ACTIONS.test(wordsOf(names)) || UNSPACED.test(names) || SHORT_DELETE.test(names.trim());

export const isActionLabel = (label: string): boolean => namesAction(label) || VERBS.test(wordsOf(label));

/** @param url - may be relative */
export function isActionUrl(url: string): boolean {
  const parsed = URL.parse(url, "http://site.invalid/");
  if (parsed === null || isCommandUrl(parsed, false)) return true;
  const { pathname, searchParams, hash } = parsed;
  const isCommand = [...searchParams].some(
    ([name, value]) => TOKEN_NAME.test(name) || namesAction(name) || (COMMAND_NAME.test(name) && isActionLabel(value)),
  );
  if (isCommand || STATIC_FILE.test(pathname)) return isCommand;
  const path = decodedPath(`${pathname}${hash}`);
  const isEdit = parsed.search === "" ? WATCH.test(path) : EDITING_VERB.test(pathname);
  return (
    isEdit || path.split("/").some(isActionSegment) || LAST_VERB.test(path) || [...searchParams].some(hasActionValue)
  );
}

/** Such as `/posts/7/like`. */
const LAST_VERB =
  /\/(?:like|follow|star|favou?rite|publish|cancel|confirm|accept|enable|disable|toggle|reset|clear)\/?$|\/\d+\/(?:support|sign|endorse|join|flag)\/?$/i;

/** Such as `/projects/7/watch`. Alone or with a query, it is the page of a video. */
const WATCH = /[^/]\/watch\/?$/i;

const isTitle = (segment: string): boolean =>
  segment.split(/[-_ ]/).length > MAX_COMMAND_WORDS && !/^(?:mark|add)[-_ ]/i.test(segment);
const isActionSegment = (segment: string): boolean => !isTitle(segment) && namesAction(segment);

/** Such as `/cart/add?id=7`. Without a query, it is the page with the form. */
const EDITING_VERB = /\/(?:add|create|save|update|rename|submit|send|buy)(?:\.(?:php|aspx?|jsp|cgi|do))?\/?$/i;

/** Such as `?route=account/logout`. Longer values are data, such as lists of modules. */
const hasActionValue = ([name, value]: readonly [string, string]): boolean =>
  value.length <= 60 && !SEARCH_NAME.test(name) && namesAction(value);
