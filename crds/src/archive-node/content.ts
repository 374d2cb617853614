/** Spec of an ArchiveNode, part 2: collections and what fills them. */
import {
  captureOptions,
  crawlLimits,
  encoding,
  excludedUrls,
  headers,
  hostLimits,
  ignoreRobots,
  interact,
  politeness,
  publish,
  readOnlyPosts,
  scope,
  steps,
  userAgent,
} from "../schema/crawl-fields.ts";
import { cron, labelName, reference, timeZone, url } from "../schema/formats.ts";
import { cronRule } from "../schema/meaning.ts";
import { boolean, enumOf, mapList, object, set, string } from "../schema/structure.ts";
import { access, collectionFields, collectionName } from "./collection.ts";
import { crawlProxy } from "./outgoing.ts";
import { source } from "./source.ts";

/** Reference to a collection from ingest and crawl. */
const intoCollection = string(
  {
    description: "Collection that receives the files.",
    absent: "The collection that is first when the item is added. Reordering `spec.collections` does not change it.",
  },
  { minLength: 1, maxLength: 63 },
);

export const collections = mapList(
  {
    description:
      "Named sets of WARC files: the unit of sync and of access. The first one is the default for new items of `ingest` and `crawl`, and for `kubectl archive upload`.",
    absent: "One collection `default` with `Public` access. With `allowInCollections`: none.",
  },
  "name",
  object(
    { description: "One collection." },
    {
      required: {
        name: collectionName(
          "collection",
          "collections[].name",
          "Name, also the first part of the collection's URLs unless it has a public name.",
        ),
        access,
      },
      optional: collectionFields({ id: "collection", path: "collections[]." }),
    },
  ),
  { minItems: 1, maxItems: 256 },
);

export const ingest = mapList(
  { description: "Sources that the node polls for WARC and ARC files.", absent: "None." },
  "name",
  source("ingest", "ingest", { collection: intoCollection }),
  { maxItems: 64 },
);

export const crawl = mapList(
  { description: "Crawls that the node runs. If `capabilities` is set, it must include `crawl`.", absent: "None." },
  "name",
  object(
    { description: "One crawl." },
    {
      required: {
        name: labelName({ description: "Name of the crawl." }),
        seeds: set({ description: "Seed URLs." }, url({ description: "URL." }), {
          minItems: 1,
          maxItems: 1000,
        }),
      },
      optional: {
        collection: intoCollection,
        scope,
        ...captureOptions,
        limits: crawlLimits,
        hostLimits,
        politeness,
        exclude: excludedUrls,
        ignoreRobots,
        seedsRef: reference({
          description:
            "ConfigMap whose key `seeds` has additional URLs, one per line. Compress long lists with gzip: a ConfigMap holds 1 MiB.",
          absent: "Only `seeds`.",
        }),
        encoding,
        headers,
        userAgent,
        contact: string(
          {
            description: "URL or e-mail address for site owners. It is added to the user agent.",
            absent: "None.",
          },
          {
            pattern: "^[!-~]{1,200}$",
            maxLength: 200,
            expected: "a URL or an e-mail address in ASCII, without spaces",
          },
        ),
        schedule: cron(cronRule("crawl-schedule", "crawl[].schedule"), {
          description: "When to crawl, in `timeZone`.",
          absent:
            "Once, and again when the seeds, the scope, the depth, the collection, `linkedPages`, `browser`, `session` or `share` change.",
        }),
        timeZone: timeZone("crawl-time-zone", "crawl[].timeZone"),
        browser: boolean({
          description:
            "Open pages in Chromium, for sites that are rendered by JavaScript. Chromium runs in a separate pod: see `browser`.",
          absent: "Scripts are not run.",
        }),
        interact,
        readOnlyPosts,
        steps: steps("crawl-one-step", "crawl[].steps"),
        proxy: crawlProxy,
        session: labelName({
          description:
            "Login that was saved by `archive-node session` or on the archive's page `/crawls/sessions`. The crawl waits for it.",
          absent: "The crawl is not logged in.",
        }),
        publish,
        share: enumOf(
          {
            description:
              "`Federation`: the sites are divided among the trusted peers that have the same crawl, that is, the same collection, seeds, scope, depth, `linkedPages`, schedule and time zone.",
            absent: "`Local`: the node crawls all sites.",
          },
          ["Local", "Federation"],
        ),
      },
    },
  ),
  { maxItems: 32 },
);
