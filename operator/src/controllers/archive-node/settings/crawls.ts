/** Converts the items of `spec.crawl` to entries of the settings model. Pure. */

import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import {
  type CrawlConfig,
  type CrawlProxy,
  captureOptionsOf,
  DEFAULT_CRAWL_LIMITS,
  DEFAULT_POLITENESS,
  type PageStep,
} from "@archivestream/node/contract";
import { durationMs } from "../../../cluster/duration.ts";
import { timesForNode } from "../../../cluster/schedule.ts";
import type { EffectiveNode } from "../effective.ts";
import { MOUNTS } from "../resources/mounts.ts";
import { type SeedListHashes, seedsFile } from "./entry-paths.ts";

type CrawlSpec = NonNullable<EffectiveNode["spec"]["crawl"]>[number];
type RequestField = "headers" | "proxy" | "ignoreRobots" | "userAgent";
type Step = NonNullable<CrawlSpec["steps"]>[number]["do"][number];

export function crawlOf(crawl: CrawlSpec, firstCollection: string, seedLists: SeedListHashes = {}): CrawlConfig {
  const { name, seeds, collection = firstCollection, scope = "Prefix", politeness, share } = crawl;
  const { exclude, contact } = crawl;
  return {
    name,
    collection,
    seeds: [...seeds],
    ...(crawl.seedsRef && { seedsFile: seedsFile(crawl.seedsRef.name, seedLists) }),
    ...(crawl.encoding && { encoding: crawl.encoding }),
    scope,
    limits: limitsOf(crawl),
    ...captureOptionsOf(crawl),
    ...timesForNode(crawl),
    ...(share === "Federation" ? { share } : {}),
    ...browserOf(crawl),
    ...stepsOf(crawl),
    ...(crawl.session === undefined ? {} : { session: crawl.session }),
    ...(crawl.publish === true && { publish: true }),
    ...hostLimitsOf(crawl),
    ...requestsOf(crawl),
    ...(exclude === undefined ? {} : { exclude: [...exclude] }),
    ...(contact === undefined ? {} : { contact }),
    delayMs: politeness?.delay === undefined ? DEFAULT_POLITENESS.delayMs : durationMs(politeness.delay),
    perHost: politeness?.perHost ?? DEFAULT_POLITENESS.perHost,
  };
}

function browserOf({
  browser,
  interact,
  readOnlyPosts,
}: CrawlSpec): Pick<CrawlConfig, "browser" | "interact" | "readOnlyPosts"> {
  return {
    ...(browser === true && { browser }),
    ...(interact === false && { interact }),
    ...(readOnlyPosts && { readOnlyPosts: [...readOnlyPosts] }),
  };
}

/** The API has no unions, but a validation rule admits only valid steps. */
function stepsOf({ steps }: CrawlSpec): Pick<CrawlConfig, "steps"> {
  if (steps === undefined) return {};
  return { steps: steps.map((some) => ({ url: some.url, do: some.do.map(stepOf) })) };
}

function stepOf({ click, type, into = "", wait = "" }: Step): PageStep {
  if (click !== undefined) return { click };
  return type === undefined ? { wait } : { type, into };
}

/** How a crawl makes its requests. In a campaign, each archive has its own. */
export function requestsOf({
  headers,
  proxy,
  ignoreRobots,
  userAgent,
}: { readonly [F in RequestField]?: CrawlSpec[F] | undefined }): Pick<CrawlConfig, RequestField> {
  return {
    ...(headers && { headers: { ...headers } }),
    ...(proxy && { proxy: proxyOf(proxy) }),
    ...(ignoreRobots && { ignoreRobots: [...ignoreRobots] }),
    ...(userAgent !== undefined && { userAgent }),
  };
}

/** Only the settings document has such crawls, so the credentials are always delivered with it. */
export function proxyOf({ url, credentialsRef }: NonNullable<CrawlSpec["proxy"]>): CrawlProxy {
  return { url, ...(credentialsRef && { credentials: `${MOUNTS.credentials}/${credentialsRef.name}` }) };
}

function hostLimitsOf({ hostLimits }: CrawlSpec): Pick<CrawlConfig, "hostLimits"> {
  if (hostLimits === undefined) return {};
  const { pages, bytes } = hostLimits;
  return {
    hostLimits: {
      ...(pages === undefined ? {} : { pages }),
      ...(bytes === undefined ? {} : { bytes: Math.max(1, Math.ceil(quantityBytes(bytes))) }),
    },
  };
}

export function limitsOf({ limits }: Pick<CrawlSpec, "limits">): CrawlConfig["limits"] {
  const { pages, bytes, seconds } = DEFAULT_CRAWL_LIMITS;
  return {
    pages: limits?.pages ?? pages,
    bytes: limits?.bytes === undefined ? bytes : Math.ceil(quantityBytes(limits.bytes)),
    seconds: limits?.duration === undefined ? seconds : Math.max(1, Math.ceil(durationMs(limits.duration) / 1_000)),
  };
}
