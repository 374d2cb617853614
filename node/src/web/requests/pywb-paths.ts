/** Converts the paths that pywb accepts below a collection to those of this archive. Pure. */

import { timestampOf } from "../../model/captures/timestamp.ts";
import { firstMoment } from "../../model/takedowns/address-in-time.ts";
import { decodedUrl } from "./archived-url.ts";

/** `2014mp_/`, `id_/` or `20140126200624123/`. `$br:chrome` chooses a remote browser, and is ignored. */
const REPLAY = /^(\d*)(?:([a-z]+_)|\$[a-z0-9:.-]+)?\/+(.+)$/s;
/** A list of captures: `*`, `2014*`, `2010-2015`, `2010-2015*` or `2010*2015`. */
const LIST = /^(\d*)[*-](\d*)\*?(?:\/|(?=https?:))(.+)$/s;
/** A timestamp is the start of the list. */
const TIMEMAP = /^(timemap\/(?:link|json|cdxj)\/)(?=\d|[a-z]+_)(\d{0,14})(?:[a-z]+_)?\/(.+)$/s;
/** What pywb's search form sends. */
const FORM = /^\*\/?\?(.*)$/s;
const SERVICE = /^(?:cdx(?:\?|$)|timemap\/(?:link|json|cdxj)\/|timegate\/)/;
const WITH_SCHEME = /^https?:\//i;
const WITHOUT_SCHEME = /^(?:[a-z0-9-]+\.)+[a-z][a-z0-9-]+(?::\d+)?(?:[/?]|$)/i;
/** Modifiers that only pywb has, by the one that has the same effect here. */
const MODIFIERS: Readonly<Record<string, string>> = {
  esm_: "js_",
  wkrf_: "wkr_",
  bn_: "mp_",
  ir_: "id_",
  uo_: "mp_",
  tf_: "",
};

export interface LinkTime {
  /** Whether an incomplete timestamp stands for the end of its period. */
  readonly meansEnd: boolean;
  /** 14 digits for a link without a timestamp; absent: the latest capture. */
  readonly wanted?: string | undefined;
}

/**
 * @param rest - what follows the collection and its slash, with the query
 * @returns the same if this archive accepts it; `undefined` if it is no link to captures
 */
export function ownPathOf(rest: string, time: LinkTime): string | undefined {
  if (SERVICE.test(rest)) return serviceOf(rest);
  if (rest === "*/") return "";
  const form = FORM.exec(rest)?.[1];
  if (form !== undefined) return listOfForm(new URLSearchParams(form));
  const [, from, to, listed] = LIST.exec(rest) ?? [];
  if (listed !== undefined) return `${to === "" ? from?.slice(0, 14) : ""}*/${decodedUrl(listed)}`;
  return replayOf(rest, time);
}

function serviceOf(rest: string): string {
  const [, start, from = "", url] = TIMEMAP.exec(rest) ?? [];
  return url === undefined ? rest : `${start}${from === "" ? "" : `${firstMoment(from)}/`}${url}`;
}

function replayOf(rest: string, time: LinkTime): string | undefined {
  const [, digits = "", modifier = "", url = rest] = REPLAY.exec(rest) ?? [];
  if (digits + modifier === "") return latestOf(decodedUrl(url));
  // Programs that fetch recorded bytes follow no redirect. A page needs one, or its relative links would be wrong.
  const target = modifier === "id_" ? url : decodedUrl(url);
  return `${stampOf(digits, time)}${MODIFIERS[modifier] ?? modifier}/${target}`;
}

function stampOf(digits: string, { meansEnd, wanted }: LinkTime): string {
  if (digits === "") return wanted ?? endOf(digits);
  return meansEnd ? endOf(digits) : digits.slice(0, 14);
}

/** The last second of a period, as pywb completes it. Without digits, it is later than any capture. */
function endOf(digits: string): string {
  if (digits.length >= 14) return digits.slice(0, 14);
  const fields = (digits + "299912".slice(digits.length)).match(/^\d{4}|\d\d/g) ?? [];
  const [year = 0, month = 0, day, hour = 23, minute = 59] = fields.map(Number);
  const end = timestampOf(new Date(Date.UTC(year, day === undefined ? month : month - 1, day ?? 0, hour, minute, 59)));
  return end.startsWith(fields.join("")) ? end : digits;
}

/** A URL with a scheme is a TimeGate. */
function latestOf(url: string): string | undefined {
  if (WITH_SCHEME.test(url)) return url;
  return WITHOUT_SCHEME.test(url) ? `http://${url}` : undefined;
}

function listOfForm(fields: URLSearchParams): string | undefined {
  const url = fields.get("url")?.trim().toWellFormed() ?? "";
  if (url === "") return undefined;
  const isPrefix = (fields.get("matchType") ?? "exact") !== "exact" && !url.endsWith("*");
  return `*/${escaped(url)}${isPrefix ? "*" : ""}`;
}

const escaped = (url: string): string => url.replace(/[^!-~]+/g, encodeURIComponent);
