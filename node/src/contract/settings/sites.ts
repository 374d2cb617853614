/** Entries of the kind `sites`: the public part of a site's record. */
import Type, { type Static } from "typebox";
import {
  addressOfSite,
  parseSite,
  plainHost,
  SITE_HOST,
  SITE_PATH,
  SITE_URL,
  type Site,
} from "../collections/site-address.ts";
import type { EntryKind, FieldProblem, Members } from "./entry-kind.ts";
import { NAME } from "./fields.ts";

export { plainHost, SITE_HOST };

export const SITE_LIMITS = {
  title: { maxLength: 200 },
  description: { maxLength: 2_000 },
  creator: { maxLength: 200 },
  subjects: { maxItems: 30 },
  subject: { minLength: 1, maxLength: 200 },
  language: { maxLength: 100 },
  rights: { maxLength: 1_000 },
  privateNote: { maxLength: 2_000 },
} as const;

export const ContinuationSchema = Type.Object(
  {
    address: Type.String({ ...SITE_URL, description: "Of that site, such as `town.example/club/`." }),
    collection: Type.Optional(Type.String({ ...NAME, description: "That has it.", "x-absent": "the same collection" })),
  },
  { description: "The site at which this one continues. Shown to those who may read it.", "x-absent": "none" },
);
export type Continuation = Static<typeof ContinuationSchema>;

export const SiteNoteSchema = Type.Object({
  title: Type.Optional(
    Type.String({ ...SITE_LIMITS.title, description: "Title of the site.", "x-absent": "that of its front page" }),
  ),
  description: Type.Optional(
    Type.String({ ...SITE_LIMITS.description, description: "Shown on its card and its page.", "x-absent": "none" }),
  ),
  creator: Type.Optional(
    Type.String({ ...SITE_LIMITS.creator, description: "Who publishes the site.", "x-absent": "none" }),
  ),
  subjects: Type.Optional(
    Type.Array(Type.String(SITE_LIMITS.subject), {
      ...SITE_LIMITS.subjects,
      description: "Topics of the site.",
      "x-absent": "none",
    }),
  ),
  language: Type.Optional(
    Type.String({
      ...SITE_LIMITS.language,
      description: "Language of the site, preferably a code such as `de`.",
      "x-absent": "none",
    }),
  ),
  rights: Type.Optional(
    Type.String({ ...SITE_LIMITS.rights, description: "A statement of rights, or a licence.", "x-absent": "none" }),
  ),
  featured: Type.Optional(Type.Boolean({ description: "List it first.", "x-absent": "false" })),
  unlisted: Type.Optional(
    Type.Boolean({
      description: "Leave it out of the list of sites. Its captures can still be found and read.",
      "x-absent": "false",
    }),
  ),
  continuesAt: Type.Optional(ContinuationSchema),
});
export type SiteNote = Static<typeof SiteNoteSchema>;

export const SiteIdSchema = Type.Object({
  collection: Type.String({ ...NAME, description: "The collection that has the site." }),
  host: Type.String({ ...SITE_HOST, description: "Host in lower case, with the port if its URLs have one." }),
  path: Type.Optional(
    Type.String({
      ...SITE_PATH,
      description: "The part of the host that is the site, in lower case, such as `/club/`.",
      "x-absent": "the whole host",
    }),
  ),
});

export const SiteSettingSchema = Type.Object({ ...SiteIdSchema.properties, ...SiteNoteSchema.properties });
export type SiteSetting = Static<typeof SiteSettingSchema>;

export const siteEntryKey = (collection: string, host: string, path = ""): string =>
  `${collection}/${plainHost(host)}${path}`;

/** Two spellings of a path would be two records of one site. */
export function sitePathProblem({ path }: Site): FieldProblem | undefined {
  const usual = path && parseSite(`example.org${path}`).site?.path;
  if (usual === path) return undefined;
  return { path: "/path", problem: usual === undefined ? "leave it out for the whole host" : `write it as ${usual}` };
}

export function continuationProblem(next: Continuation | undefined): FieldProblem | undefined {
  if (next === undefined) return undefined;
  const { site, problem } = parseSite(next.address);
  if (site === undefined) return { path: "/continuesAt", problem };
  const usual = addressOfSite(site);
  return usual === next.address ? undefined : { path: "/continuesAt", problem: `write it as ${usual}` };
}

export const SITES: EntryKind<SiteSetting> = {
  schema: SiteSettingSchema,
  editKind: "site",
  keyOf: ({ collection, host, path = "" }) =>
    typeof collection === "string" && typeof host === "string" && typeof path === "string"
      ? siteEntryKey(collection, host, path)
      : undefined,
  // Released nodes ignore `path`, and would take the note for the host's. They skip a value without `host`.
  stored: {
    write: ({ host, ...note }) => (note.path === undefined ? { ...note, host } : { ...note, onHost: host }),
    read: (value) => {
      const { onHost, ...note } = Object(value) as Members;
      return onHost === undefined ? value : { ...note, host: onHost };
    },
  },
  collectionOf: ({ collection }) => collection,
  problemOf: (note) => sitePathProblem(note) ?? continuationProblem(note.continuesAt),
};
