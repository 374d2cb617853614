/**
 * The table of the differences that replay accepts between a requested and a captured URL. A name or a long number alone
 * proves nothing, since `t=13` is a topic and `ean=4000000000017` a product. `equivalent-urls.ts` applies it. Pure.
 */
import type { CaptureUse } from "../../archive/captures/capture-choice.ts";
import { isTrackingName } from "../../archive/captures/tracking-parameters.ts";
import type { Echo } from "../../archive/services/raw-capture-service.ts";
import { epochSecondsOf } from "../../model/captures/timestamp.ts";
import { mayBeStaticPage } from "./static-pages.ts";

/** Of the query or the request body, decoded and in lower case. A parameter without `=` has an empty name. */
export type Parameter = readonly [name: string, value: string];

/** All rules that apply to a request apply together. */
export interface UrlRule {
  /** Absent: pages, frames and resources. */
  readonly use?: CaptureUse;
  /** Matches the host and path. Absent: any. */
  readonly at?: RegExp;
  /** These parameters may differ or be absent. */
  readonly ignores?: (parameter: Parameter, all: readonly Parameter[]) => boolean;
  /** Only these parameters and the method are compared. The rule needs all required ones, the most selective first. */
  readonly identifiedBy?: { readonly required: readonly string[]; readonly optional?: readonly string[] };
  /** These parameters may have another value, if the captures prove that it does not select content. */
  readonly suspects?: (parameter: Parameter) => boolean;
  readonly provenBy?: "capture-time" | "other-captures";
  /** The end of the path that may differ or be absent. */
  readonly pathSuffix?: RegExp;
  /** Captures the width in pixels from the URL of a scaled image. */
  readonly width?: RegExp;
  /** Whether the capture without any query is the last resort. It gets the URL without what other rules ignore. */
  readonly dropsQuery?: (url: string, parameters: readonly Parameter[]) => boolean;
  /** The captures must show that a file server has sent that page (`static-pages.ts`). */
  readonly needsStaticPage?: true;
  /** The response repeats the parameter. */
  readonly echo?: Echo["kind"];
  /** The content may differ, so the reader is told of a resource too. */
  readonly isReported?: true;
}

/** Names that have no other use, whatever the value. */
const ALWAYS_VOLATILE = /^(?:cache[-_]?bust(?:er)?|no[-_]?cache)$/;
const CALLBACK_NAME = /^(?:_*(?:jsonp?[-_]?)?callback|jsonp(?:[-_]?cb)?|json\.wrf)$/;
/** The JSONP callbacks that libraries generate, under any name. */
const GENERATED_CALLBACK = /^(?:jquery\d*_\d+|angular\.callbacks\._\w+|(?:__|ng_)?jsonp[a-z_]*\d\w*|__jp\d+)$/;
const NUMBERED_FUNCTION = /^[a-z_$][a-z_$.]*\d[\w$]*$/;
/** Sites count requests under these names, but others name an article or a lottery draw with them. */
const COUNTER_NAME =
  /^_*(?:draw|echo|counter|nonce|serial|tick|rid|seq(?:uence)?[-_]?(?:id|no|num|number)?|req(?:uest)?[-_]?(?:id|no|num|number|seq|count|counter)?)$/;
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

const EMBED = /(?:^|[/._-])(?:o?embed(?:s|ded)?|widgets?|player|plugins|iframe)(?:$|[/._-])/i;
const WINDOW_SIZE_NAME = /^(?:container|initial|inner|viewport)[-_]?(?:width|height)$/;
const SIZE_NAME = /^(?:(?:max|parent|screen|window)[-_]?)?(?:width|height)$/;
const PIXELS = /^\d{1,5}(?:\.\d+)?(?:px|%)?$/;
const EMBEDDER_NAME =
  /^(?:(?:parent|embed)[-_]?(?:origin|domain|host)|parenturl|widget_referrer|original_referer|xdm_e)$/;
/** Elsewhere, these may name the start of a journey, or a site to report on. */
const ORIGIN_NAME = /^(?:f?origin|parent|referr?er)$/;
/** A URL or a host. A sandboxed page has the origin `null`, and no referrer. */
const ADDRESS = /^(?:https?:\/\/|(?:|null|(?:localhost|[\w.-]{1,253}\.[a-z]{2,63}|(?:\d{1,3}\.){3}\d{1,3})(?::\d+)?)$)/;

export const URL_RULES: Readonly<Record<string, UrlRule>> = {
  tracking: { ignores: ([name]) => isTrackingName(name) },
  cacheBuster: { use: "resource", ignores: isCacheBuster },
  callback: { use: "resource", ignores: isCallback, echo: "callback" },
  counter: { use: "resource", ignores: isCounter, echo: "counter" },
  clock: { use: "resource", suspects: ([, value]) => CLOCK.test(value), provenBy: "capture-time" },
  inferredCounter: {
    use: "resource",
    suspects: ([name]) => COUNTER_NAME.test(name),
    provenBy: "other-captures",
    echo: "counter",
    isReported: true,
  },
  release: { use: "resource", at: STATIC_FILE, dropsQuery: (_url, parameters) => parameters.every(isRelease) },
  staticPage: { use: "page", dropsQuery: mayBeStaticPage, needsStaticPage: true },

  windowSize: { ignores: named(WINDOW_SIZE_NAME, PIXELS), isReported: true },
  embedSize: { at: EMBED, ignores: named(SIZE_NAME, PIXELS), isReported: true },
  embedder: { ignores: named(EMBEDDER_NAME, ADDRESS), isReported: true },
  embedOrigin: { at: EMBED, ignores: named(ORIGIN_NAME, ADDRESS), isReported: true },
  // `channel` has the embedding host and a random id.
  facebookPlugin: { at: /^(?:\w+\.)?facebook\.com\/(?:v[\d.]+\/)?plugins\//, ignores: ([name]) => name === "channel" },
  tweetFrame: {
    at: /^platform\.(?:twitter|x)\.com\/embed\/(?:Tweet|index)\.html$/,
    identifiedBy: { required: ["id"] },
  },
  tweets: { use: "resource", at: /^cdn\.syndication\.twimg\.com\//, ignores: ([name]) => name === "tz" },

  // The player describes the browser and the window, and draws a new `cpn` for each playback.
  youTubeInfo: {
    use: "resource",
    at: /^(?:\w+\.)?youtube(?:-nocookie)?\.com\/get_video_info$/,
    identifiedBy: { required: ["video_id"] },
  },
  youTubePlayer: {
    use: "resource",
    at: /^(?:\w+\.)?youtube(?:-nocookie)?\.com\/youtubei\/v1\/(?:player|next)$/,
    identifiedBy: { required: ["videoid"], optional: ["playlistid", "continuation"] },
  },
  // Another format, sound track or segment would be noise to the decoder.
  youTubeStream: {
    use: "resource",
    at: /^[\w-]+\.googlevideo\.com\/videoplayback$/,
    identifiedBy: { required: ["id", "itag"], optional: ["xtags", "range", "sq", "ump"] },
  },

  // `/v1/crop/…` before the size selects a part of the image, so it must be equal.
  wixImage: {
    use: "resource",
    at: /^static\.wixstatic\.com\/media\//,
    pathSuffix: /(?:\/v1)?\/(?:fill|fit)\/[^/]*\/[^/]*$/,
    width: /\/(?:fill|fit)\/(?:[^/]{0,200},)?w_(\d+)/,
    isReported: true,
  },
  vimeoImage: {
    use: "resource",
    at: /^i\.vimeocdn\.com\//,
    ignores: named(/^(?:mw|mh|q)$/, PIXELS),
    width: /[?&]mw=(\d+)/,
    isReported: true,
  },
  squarespaceImage: {
    use: "resource",
    at: /^(?:images\.squarespace-cdn|static\d?\.squarespace)\.com\//,
    ignores: named(/^(?:format|content-type)$/, /^(?:\d+w$|original$|image\/)/),
    width: /[?&]format=(\d+)w/,
    isReported: true,
  },
};

/** The recorded value is the time of its capture, and the requested one is not before it. */
export function areClockReadings(requested: string, recorded: string, timestamp: string): boolean {
  const secondsAfterCapture = (value: string): number =>
    CLOCK.test(value) ? Number(value.slice(0, 10)) - epochSecondsOf(timestamp) : Number.NaN;
  const wasClock = Math.abs(secondsAfterCapture(recorded)) <= CLOCK_TOLERANCE_SECONDS;
  return wasClock && secondsAfterCapture(requested) >= -CLOCK_TOLERANCE_SECONDS;
}

function named(names: RegExp, values: RegExp): (parameter: Parameter) => boolean {
  return ([name, value]) => names.test(name) && values.test(value);
}

function isCallback([name, value]: Parameter): boolean {
  return CALLBACK_NAME.test(name) || GENERATED_CALLBACK.test(value) || (name === "cb" && NUMBERED_FUNCTION.test(value));
}

/** The counters of DataTables and of JSON-RPC. The index numbers the second `id` of a body, which may be the counter. */
function isCounter([name]: Parameter, all: readonly Parameter[]): boolean {
  const has = (wanted: string) => all.some(([other]) => other === wanted);
  if (name === "draw") return has("start") && has("length");
  return name === "secho" || (name === "id" && has("jsonrpc") && !has("id.2_"));
}

function isCacheBuster([name, value]: Parameter): boolean {
  return (
    (name === "_" && /^\d+$/.test(value)) ||
    ALWAYS_VOLATILE.test(name) ||
    (VOLATILE_NAME.test(name) && LONG_NUMBER.test(value)) ||
    (RANDOM_NAME.test(name) && RANDOM.test(value))
  );
}

function isRelease([name, value]: Parameter): boolean {
  return VERSION_NAME.test(name) || (CLOCK_NAME.test(name) && CLOCK.test(value));
}
