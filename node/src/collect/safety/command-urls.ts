/**
 * Recognises URLs that tell a site to change something, such as `/posts/7/delete` and `?do=edit`. A verb counts only in
 * the place of a command: `/wiki/Vote` and `/docs/delete` are pages about it. Pure.
 */
import { decodedPath, oneOf, wordsOf } from "./words.ts";

const LOGOUT = oneOf(`
  (?:user ?)?(?:log|sign) ?(?:out|off), abmelden, ausloggen, d[ée]connexion, cerrar ?sesi[oó]n, uitloggen, wyloguj`);
/** Opening the editor of a wiki locks its page. */
const VERB = oneOf(`
  ${LOGOUT}, edit, lock, unlock, delete, del, remove, destroy, erase, purge, trash, revert, rollback, undo, restore, rename,
  save, add, cancel, approve, reject, revoke, (?:de)?activate, enable, disable, (?:up|down)vote, (?:un)?vote, dislike,
  (?:un)?(?:like|follow|subscribe|publish|favou?rite), unwatch, unstar, add ?to ?(?:cart|basket|bag|wishlist),
  mark (?:all )?(?:as )?(?:un)?read, bearbeiten, l(?:ö|oe)schen, entfernen, abbestellen, abstimmen, modifier, supprimer,
  editar, eliminar, borrar, verwijderen, usuń, удалить`);
const OBJECT = oneOf(`
  id, item, post, page, comment, message, entry, file, user, account, topic, thread, product, poll, cart, all, up, down,
  from cart`);
/** Such as `delete`, `removeItem` and `comment_delete`, but not `remove-moss`. */
const COMMAND = new RegExp(`^(?:${OBJECT} )?${VERB}(?: ?${OBJECT})?$`, "u");
/** The value of `action=` is never a title, so any object may follow. */
const COMMAND_VALUE = new RegExp(`^${VERB}(?: |$)|^(?:watch|submit|reset|confirm|clear)$`, "u");
const READING = /\b(?:view|show|list|get|results?|history|log|count|status)\b/;
const MENTIONS_LOGOUT = new RegExp(`(?:^| )${LOGOUT}(?: |$)`, "u");
/** These need no object. */
const COMPLETE_COMMAND =
  /^(?:(?:log|sign) ?(?:out|off)|(?:up|down)vote|add ?to ?(?:cart|basket)|mark all (?:as )?read)$/;

export const COMMAND_NAME = /^(?:(?:ve)?action|act|do|op|cmd|command|task|_?method)$/i;
/** Their values are paths, as in `?route=account/logout`. */
const ROUTE_NAME = /^(?:route|r|mode)$/i;
/** Their values are what a person has typed. */
export const SEARCH_NAME = /^(?:q|s|query|search|term|keywords?)$/i;
/** Not `CSRF_NONCE` of Tomcat and `OWASP_CSRFTOKEN`, which are added to every link of a site. */
const TOKEN_NAME = /^_?(?:[cx]srf(?:[-_]?token)?|wpnonce|sesskey|sectok|authenticity_token)$/i;
const OBJECT_NAME = /^(?:\w*_id|[a-z]?id|item|post|comment|product|option|choice|email|token|key)$/;
const IDENTIFIER = /^(?:\d+|[\da-f-]{16,})$/i;
/** The numbers in `/2024/05/vote` name no object. */
const DATE = /\/(?:19|20)\d\d(?:\/\d\d?){0,2}(?=\/|$)/g;
/** What follows these parts of a path is a subject. */
const TOPICS =
  /^(?:docs?|documentation|reference|manual|help|guides?|tutorials?|faq|tags?|tagged|category|search|dictionary)$/i;
/** What follows these is done to the visitor's own data. */
const OWN_DATA = /^(?:account|profile|cart|basket|admin)$/i;
/** These verbs also name pages, as in `/products/7/support`, so they count only for what people take a side on. */
const REACTION = oneOf("(?:un)?(?:support|sign|endorse|flag|star), join, leave, unterst(?:ü|ue)tzen, soutenir, apoyar");
const CONTRIBUTION = oneOf(
  "p[eé]tition(?:en)?, proposal, initiative, idea, suggestion, debate, poll, post, comment, answer, group",
);
const REACTION_PATH = new RegExp(`(?:^|/)${CONTRIBUTION}s?/(?:\\d[^/]*|[\\da-f-]{16,})/${REACTION}/?$`, "i");
const PROGRAM = /\.(?:php\d?|as[hp]x?|jsp|cgi|cfm|pl|do|action|json)$/i;
/** Such as `delete-icon.svg`, or the script of a route. */
export const STATIC_FILE =
  /\.(?:m?js|css|map|wasm|png|jpe?g|gif|svg|webp|avif|ico|woff2?|ttf|otf|mp[34]|webm|m4s|vtt|md)$/i;
/** A longer part of a path is the title of a page, such as `how-to-remove-moss`. */
export const MAX_COMMAND_WORDS = 3;

/** @param isLoggedIn - an account can change more than a visitor can, so a verb at the end of a path is enough */
export function isCommandUrl(url: URL, isLoggedIn: boolean): boolean {
  const parameters = [...url.searchParams];
  if (parameters.some(isCommandParameter) || (isLoggedIn && isLogoutUrl(url))) return true;
  const hasObject = isLoggedIn || parameters.some(([name]) => OBJECT_NAME.test(wordsOf(name).replaceAll(" ", "_")));
  const routes = parameters.flatMap(([name, value]) => (ROUTE_NAME.test(name) ? value : []));
  return [decodedPath(url.pathname), ...routes].some((path) => isCommandPath(path, hasObject));
}

/** Sites protect the links that change something in this way. Scripts and downloads also send tokens to read. */
export function hasToken({ pathname, search, searchParams }: URL): boolean {
  return [...searchParams.keys()].some((name) => TOKEN_NAME.test(name)) && !/download|\.pdf\b/i.test(pathname + search);
}

/** In doubt it is one, because a crawl that has lost its login loses all further pages. */
export function isLogoutUrl({ pathname, searchParams }: URL): boolean {
  if (STATIC_FILE.test(pathname)) return false;
  const segments = decodedPath(pathname).split("/");
  const commands = segments.filter((segment) => segment.split(/[-_ ]/).length <= MAX_COMMAND_WORDS);
  const parameters = [...searchParams].filter(([name]) => !SEARCH_NAME.test(name)).flat();
  // Drupal has its paths in `q`.
  const routes = searchParams.getAll("q").filter((value) => value.includes("/") || value === "logout");
  return [...commands, ...parameters, ...routes].some((part) => MENTIONS_LOGOUT.test(wordsOf(part)));
}

function isCommandParameter([name, value]: readonly [string, string]): boolean {
  const words = wordsOf(value);
  if (COMMAND_NAME.test(name)) return COMMAND.test(words) || (COMMAND_VALUE.test(words) && !READING.test(words));
  if (!COMMAND.test(wordsOf(name))) return false;
  // Parliaments publish their roll calls as `?vote=123`.
  const isRollCall = /^vote(?:_?id)?$/i.test(name);
  return /^(?:|true|yes|up|down)$/i.test(value) || (IDENTIFIER.test(value) && value !== "0" && !isRollCall);
}

function isCommandPath(path: string, hasObject: boolean): boolean {
  if (STATIC_FILE.test(path)) return false;
  if (REACTION_PATH.test(path.replace(PROGRAM, ""))) return true;
  // Before these verbs, a number that looks like a year is an identifier too.
  const undated = /\/\d{4}\/(?:edit|delete|remove|destroy|like|upvote|downvote)\/?$/i.test(path)
    ? path
    : path.replace(DATE, "/date");
  const segments = undated.replace(PROGRAM, "").split("/").filter(Boolean);
  return segments.some((segment, at) => {
    const words = wordsOf(segment);
    const isVerb = COMMAND.test(words) && !/\d/.test(segment);
    return isVerb && isInPlaceOfCommand(words, segments.slice(0, at), segments.slice(at + 1), hasObject);
  });
}

function isInPlaceOfCommand(
  verb: string,
  before: readonly string[],
  after: readonly string[],
  hasObject: boolean,
): boolean {
  const parent = before.at(-1) ?? "";
  const isLast = after.every((segment) => IDENTIFIER.test(segment) || /^(?:up|down)$/.test(segment));
  // TWiki, Foswiki and XWiki have `/bin/edit/Web/Topic`.
  if (!isLast) return parent === "bin" || (verb === "edit" && parent === "wiki");
  if (IDENTIFIER.test(parent)) return true;
  if (parent === "wiki" || before.some((segment) => TOPICS.test(segment))) return false;
  const isOfPage = verb === "edit" && before.length > 1;
  return hasObject || after.length > 0 || isOfPage || OWN_DATA.test(parent) || COMPLETE_COMMAND.test(verb);
}
