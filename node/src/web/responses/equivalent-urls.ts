/**
 * Decides whether two URLs of a resource can only mean the same: they differ in nothing but what scripts add to defeat
 * caches. A name or a long number alone proves nothing, since `t=13` is a topic and `ean=4000000000017` a product. Pure.
 */
import { epochSecondsOf } from "../../contract/timestamp.ts";

/** A parameter without `=` has an empty name. */
type Parameter = readonly [name: string, value: string];

/** Names that have no other use, whatever the value. The script rewriter replaces the name of a JSONP callback. */
const ALWAYS_VOLATILE = /^(?:cache[-_]?bust(?:er)?|no[-_]?cache|(?:json[p_]?)?callback|jsonp)$/;
/** Names that are volatile with a long number. */
const VOLATILE_NAME = /^(?:_+|_dc|cache|cb|ord|rand(?:om)?|rnd|uniq(?:ue)?)$/;
const LONG_NUMBER = /^(?:\d{5,}(?:\.\d+)?|0?\.\d{5,})$/;
/** A result of `Math.random()`, under a name that no coordinate has. */
const RANDOM_NAME = /^(?:|r|_?t|ts|v)$/;
const RANDOM = /^0?\.\d{12,}$/;
/** Unix time in seconds or milliseconds. */
const CLOCK = /^\d{10}(?:\d{3})?$/;
/** How long before a request its script may have read the clock. */
const CLOCK_TOLERANCE_SECONDS = 300;

const STATIC_FILE =
  /\.(?:html?|m?js|css|json|xml|txt|png|jpe?g|gif|webp|avif|svg|ico|woff2?|ttf|otf|eot|mp[34]|webm|ogg)$/i;
/** Names under which the release of a static file is appended. */
const VERSION_NAME = /^(?:|v|ver|version)$/;
const CLOCK_NAME = /^(?:_?t|ts)$/;

/** Whether a script may have made the URL unique, so that an equivalent one may have been recorded. */
export function mayBeVolatile(url: string): boolean {
  return parametersOf(url).some((parameter) => isVolatile(parameter) || CLOCK.test(parameter[1]));
}

/**
 * Whether a recorded request was for the same resource. Besides volatile parameters, only readings of the clock may
 * differ: the recorded value is the time of its capture, and the requested one is not before it.
 *
 * @param recorded - a capture of the same path
 */
export function isEquivalent(url: string, recorded: { readonly url: string; readonly timestamp: string }): boolean {
  const asked = identifying(url);
  const held = identifying(recorded.url);
  const capturedSeconds = epochSecondsOf(recorded.timestamp);
  const secondsAfterCapture = (value: string): number =>
    CLOCK.test(value) ? Number(value.slice(0, 10)) - capturedSeconds : Number.NaN;
  return (
    asked.length === held.length &&
    asked.every(([name, value], index) => {
      const [heldName, heldValue = ""] = held[index] ?? [];
      if (name !== heldName) return false;
      if (value === heldValue) return true;
      const wasClock = Math.abs(secondsAfterCapture(heldValue)) <= CLOCK_TOLERANCE_SECONDS;
      return wasClock && secondsAfterCapture(value) >= -CLOCK_TOLERANCE_SECONDS;
    })
  );
}

/**
 * The URL without volatile parameters, and that of a static file without its release number.
 *
 * @returns `undefined` when nothing can be left out
 */
export function plainUrl(url: string): string | undefined {
  const [path = "", query] = url.split(/\?(.*)/s, 2);
  if (query === undefined) return undefined;
  const given = query.split("&");
  const kept = given.filter((text) => !isVolatile(parameterOf(text)));
  if (STATIC_FILE.test(path) && kept.every((text) => isRelease(parameterOf(text)))) return path;
  if (kept.length === given.length) return undefined;
  return kept.length === 0 ? path : `${path}?${kept.join("&")}`;
}

function isVolatile([name, value]: Parameter): boolean {
  return (
    ALWAYS_VOLATILE.test(name) ||
    (VOLATILE_NAME.test(name) && LONG_NUMBER.test(value)) ||
    (RANDOM_NAME.test(name) && RANDOM.test(value))
  );
}

function isRelease([name, value]: Parameter): boolean {
  return VERSION_NAME.test(name) || (CLOCK_NAME.test(name) && CLOCK.test(value));
}

/** Sorted by name. */
function identifying(url: string): readonly Parameter[] {
  return parametersOf(url)
    .filter((parameter) => !isVolatile(parameter))
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

function parametersOf(url: string): Parameter[] {
  const query = url.split(/\?(.*)/s, 2)[1] ?? "";
  return query.split("&").flatMap((text) => (text === "" ? [] : [parameterOf(text)]));
}

/** In lower case, like index keys. */
function parameterOf(text: string): Parameter {
  const [[name, value] = ["", ""]] = new URLSearchParams(text.includes("=") ? text : `=${text}`);
  return [name.toLowerCase(), value.toLowerCase()];
}
