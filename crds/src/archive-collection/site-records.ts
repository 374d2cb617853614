/**
 * The schema of the list `siteRecords` in the spec of an ArchiveCollection, which describes websites and their crawls. The spec
 * also has a list `sites`. That list identifies its items by host, so it cannot describe a part of a host, such as
 * `example.org/club/`.
 */
import { siteNoteFields } from "../archive-node/collection.ts";
import { captureOptions, crawlLimits, excludedUrls } from "../schema/crawl-fields.ts";
import { boolean, enumOf, mapList, object, set, string } from "../schema/structure.ts";

const URL_LENGTH = { minLength: 1, maxLength: 2_048 };

export const siteRecords = mapList(
  {
    description:
      "Hosts and URL prefixes with their descriptions, and how often they are crawled. Others are added in the browser.",
    absent: "None.",
  },
  "address",
  object(
    { description: "One site. With only public fields, its private note and its crawls are set in the browser." },
    {
      required: {
        address: string({ description: "A host or a URL prefix, such as `example.org/club/`." }, URL_LENGTH),
      },
      optional: {
        ...siteNoteFields,
        creator: string({ description: "Who publishes the site.", absent: "None." }, { maxLength: 200 }),
        subjects: set(
          { description: "Topics of the site.", absent: "None." },
          string({ description: "One topic." }, { minLength: 1, maxLength: 200 }),
          { maxItems: 30 },
        ),
        language: string(
          { description: "Language of the site, preferably a code such as `de`.", absent: "None." },
          { maxLength: 100 },
        ),
        rights: string({ description: "A statement of rights, or a licence.", absent: "None." }, { maxLength: 1_000 }),
        privateNote: string(
          { description: "A note for the staff. Readers of the archive and mirrors never get it.", absent: "None." },
          { maxLength: 2_000 },
        ),
        frequency: enumOf(
          {
            description:
              "How often the site is crawled. `allowInCollections.crawls` of the ArchiveNode must list the collection.",
            absent: "`Never`.",
          },
          ["Never", "Once", "Daily", "Weekly", "Monthly", "Quarterly", "Yearly"],
        ),
        url: string({ description: "The page of the site at which crawls start.", absent: "`address`." }, URL_LENGTH),
        browser: boolean({ description: "Open pages in Chromium.", absent: "Scripts are not run." }),
        ...captureOptions,
        exclude: excludedUrls,
        limits: crawlLimits,
        ignoreRobots: boolean({
          description:
            "Ignore the robots.txt of its host, which `allowInCrawls.ignoreRobots` of the ArchiveNode must list.",
          absent: "`false`.",
        }),
        privateNetworks: boolean({
          description: "The site may be in `allowInCrawls.networks` of the ArchiveNode.",
          absent: "Only public addresses.",
        }),
      },
    },
  ),
  { maxItems: 1_000 },
);
