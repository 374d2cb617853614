/** The fields of one collection: an item of `spec.collections` of an ArchiveNode, or the spec of an ArchiveCollection. */
import { duration, groupName, network, quantity } from "../schema/formats.ts";
import { wholeBytesRule } from "../schema/meaning.ts";
import { atomicList, boolean, cel, enumOf, mapList, object, set, string } from "../schema/structure.ts";
import { copies, custodians, holders, type RulePlace } from "./copies.ts";

/**
 * Names that the node serves itself at the root of its URLs. The node's contract has the same list; a test keeps the
 * two equal, since neither side may import the other.
 */
export const RESERVED_COLLECTION_NAMES = [
  "api",
  "cdx",
  "wasapi",
  "timegate",
  "timemap",
  "memento",
  "healthz",
  "readyz",
  "metrics",
  "console",
] as const;

export const RESERVED_IN_CEL = RESERVED_COLLECTION_NAMES.map((name) => `'${name}'`).join(", ");

/**
 * @param id - prefix of the ids of its rules
 * @param field - its path, for the messages
 */
export const collectionName = (id: string, field: string, description: string) =>
  string(
    {
      description,
      cel: [
        cel({
          id: `${id}-name-form`,
          rule: "self.matches('^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')",
          message: `${field} must consist of lower-case letters, digits, - and _, and begin and end with a letter or digit`,
        }),
        cel({
          id: `${id}-name-reserved`,
          rule: `!(self in [${RESERVED_IN_CEL}])`,
          message: `${field} must not be one of ${RESERVED_COLLECTION_NAMES.join(" ")}: the node serves those paths itself`,
        }),
      ],
    },
    { minLength: 1, maxLength: 63 },
  );

export const embargo = duration({
  description:
    "Captures younger than this are not shown. Whole files then need the role `contributor`; at a mirror, no role suffices. Write months as days: with `6m`, the collection is private.",
  absent: "None.",
});

export const exclude = atomicList(
  {
    description:
      "Captures to hide from all read paths: URLs or URL prefixes (`https://example.org/private`), hosts (`example.org`, `*.example.org` for all subdomains), SURT prefixes (`org,example)/private`). Query parameters are compared in alphabetical order. The Accepted condition reports invalid entries. Whole files then need the role `contributor`; at a mirror, no role suffices.",
  },
  string({ description: "URL, host or SURT prefix." }, { minLength: 1, maxLength: 2048 }),
  { maxItems: 1000 },
);

export const visibilityRules = atomicList(
  {
    description:
      "Allow lists, exceptions and periods. A rule is `allow` or `exclude`, an address as in `exclude` or `*`, and options: `exact`, `literal`, `from=2014`, `to=2015-06`, `newer=30d`, `older=10y`, `ignore-embargo`. The rule with the longest address decides. Pods of releases without these rules hide at least as much.",
    absent: "None.",
  },
  string(
    { description: "One rule, such as `allow example.org/press to=2015`." },
    { maxLength: 2200, pattern: "^(allow|exclude) +[^ ]", expected: "allow or exclude, followed by an address" },
  ),
  { maxItems: 1000 },
);

const aliases = atomicList(
  {
    description:
      "Paths that the collection had in other software. Links below them are redirected. A path that several items of `spec.collections` in an ArchiveNode share leads to `/memento/`. An ArchiveCollection cannot take the path of another collection.",
    absent: "None.",
  },
  string(
    { description: "Such as `/Old_Name`, or `/` for links without a collection." },
    { maxLength: 255, pattern: "^(/|(/[^/?#]+)+)$" },
  ),
  { maxItems: 32 },
);

const collectionDescription = object(
  {
    description:
      "How the collection is presented. If a field is also set in the browser, the later change applies, and a difference is reported.",
    absent: "None.",
  },
  {
    optional: {
      title: string({ description: "Shown instead of the name.", absent: "The name." }, { maxLength: 200 }),
      text: string({ description: "What the collection holds.", absent: "None." }, { maxLength: 10_000 }),
      featured: boolean({ description: "Show it first, and larger, on the home page.", absent: "`false`." }),
      silent: boolean({ description: "Report hidden pages to readers as not archived.", absent: "`false`." }),
    },
  },
);

export const siteNoteFields = {
  title: string({ description: "Title of the site.", absent: "That of its front page." }, { maxLength: 200 }),
  description: string({ description: "Shown on its card and its page.", absent: "None." }, { maxLength: 2_000 }),
  featured: boolean({ description: "List it first.", absent: "`false`." }),
  unlisted: boolean({
    description: "Leave it out of the list of sites. Its captures can still be found and read.",
    absent: "`false`.",
  }),
};

const sites = mapList(
  {
    description: "Titles and descriptions of its sites, and which of them are featured. Others are set in the browser.",
    absent: "None.",
  },
  "host",
  object(
    { description: "One site." },
    {
      required: {
        host: string(
          { description: "Host in lower case, with the port if its URLs have one. `www.` makes no difference." },
          {
            maxLength: 260,
            pattern: "^([-_.a-z0-9]+|\\[[.:0-9a-f]+\\])(:[0-9]{1,5})?$",
            expected: "a host in lower case, such as example.org, without https:// or a path",
          },
        ),
      },
      optional: siteNoteFields,
    },
  ),
  { maxItems: 256 },
);

export const access = enumOf(
  {
    description:
      "Who may read: `Public` anyone, `Federation` trusted peers and users with a role in it, `Private` only those users. Readers in `networks` need no role, and the access token has all roles.",
  },
  ["Public", "Federation", "Private"],
);

/** All but the name and `access`. */
export const collectionFields = (place: RulePlace) => ({
  embargo,
  networks: set(
    {
      description:
        "Networks from which anyone may read the collection, such as those of reading rooms. The pods must see the real client addresses.",
      absent: "None.",
    },
    network,
    { maxItems: 64 },
  ),
  exclude,
  visibilityRules,
  custodians: custodians(place),
  holders: holders(place),
  copies: copies(place),
  group: groupName({
    description:
      "Name of a group that the archive is in, usually that of its FederationGroup. Members of the group keep the copies that `copies` asks for.",
    absent: "None.",
  }),
  quota: quantity({
    description:
      "Space that its files may take. At this size the collection accepts no more, except repairs, restores and what crawls have already captured.",
    absent: "No limit.",
    cel: [wholeBytesRule(`${place.id}-quota-bytes`, `${place.path}quota`)],
  }),
  fullText: boolean({
    description:
      "`false`: the text of its pages is not indexed or searched. Captures are still found by URL. If it is switched on later, the missing text is indexed then.",
    absent: "`true`.",
  }),
  publicName: string(
    {
      description:
        "Another name for readers, which the links of its pages use. Its own name and former public names keep working. A name that is in use or reserved has no effect, and is reported.",
      absent: "None.",
    },
    { minLength: 1, maxLength: 63, pattern: "^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$" },
  ),
  aliases,
  shortTimestamps: enumOf(
    {
      description:
        "Whether a link with `2014` in place of a timestamp shows the capture nearest to the start of that year, or to its end, as in pywb.",
      absent: "`Start`.",
    },
    ["Start", "End"],
  ),
  description: collectionDescription,
  sites,
});
