/** The public notes on sites in a collection record. Released mirrors read only `sites`, and know only hosts. Pure. */
import Type, { type Static } from "typebox";
import { type SiteNote, SiteNoteSchema, type SiteSetting, sitePathProblem } from "../contract/settings/sites.ts";
import { addressOfSite, SITE_HOST, SITE_PATH } from "../contract/site-address.ts";

/** Each version of a record is sent whole, so an owner leaves out the notes that do not fit. */
const LIMITS = {
  sites: { count: 256, bytes: 256 * 1024 },
  more_sites: { count: 2_000, bytes: 512 * 1024 },
} as const;

const HostNote = Type.Object({ host: Type.String(SITE_HOST), ...SiteNoteSchema.properties });
const AnyNote = Type.Object({ ...HostNote.properties, path: Type.Optional(Type.String(SITE_PATH)) });
type WireNote = Static<typeof AnyNote>;

export const RecordSitesSchema = Type.Object({
  sites: Type.Optional(Type.Array(HostNote, { maxItems: LIMITS.sites.count })),
  /** The notes on parts of hosts, and those on hosts for which `sites` has no room. */
  more_sites: Type.Optional(Type.Array(AnyNote, { maxItems: LIMITS.more_sites.count })),
  /** How many notes fit into neither. */
  omitted_sites: Type.Optional(Type.Integer({ minimum: 1, maximum: 1e9 })),
});
type RecordSites = Static<typeof RecordSitesSchema>;

/** Copies the public fields one by one, so that no other field can leave the archive or enter it. */
function publicFields(note: SiteNote): SiteNote {
  const fields: SiteNote = {};
  for (const name of ["featured", "unlisted"] as const) if (note[name]) fields[name] = true;
  for (const name of ["title", "description", "creator", "language", "rights"] as const) {
    const text = note[name];
    if (text) fields[name] = text.toWellFormed();
  }
  if (note.subjects?.length) fields.subjects = note.subjects.map((subject) => subject.toWellFormed());
  return fields;
}

/**
 * Caches the result for each list of notes. A record is derived again after each new file, whereas the list stays the same
 * object until a note changes.
 */
const derived = new WeakMap<readonly SiteSetting[], Map<string, RecordSites>>();

/** @param notes - of all collections */
export function wireSites(notes: readonly SiteSetting[], collection: string): RecordSites {
  const known = derived.get(notes) ?? new Map<string, RecordSites>();
  const members = known.get(collection) ?? fittingNotes(notes.filter((note) => note.collection === collection));
  derived.set(notes, known.set(collection, members));
  return members;
}

/** A note with only a host changes nothing for readers. */
const saysSomething = (note: WireNote): boolean => Object.keys(note).length > 1;

/**
 * Distributes the notes over the two lists, as far as they fit. Notes that unlist or feature a site are the last to be left
 * out.
 */
function fittingNotes(notes: readonly SiteSetting[]): RecordSites {
  const ranked = notes
    .map((note): WireNote => ({ host: note.host, ...(note.path && { path: note.path }), ...publicFields(note) }))
    .map((note) => ({
      note,
      name: note.host + (note.path ?? ""),
      rank: 4 * Number(note.unlisted === true) + 2 * Number(note.featured === true) + Number(saysSomething(note)),
    }))
    .sort((one, other) => other.rank - one.rank || (one.name < other.name ? -1 : 1));
  const hosts = { ...LIMITS.sites, used: 0, notes: [] as WireNote[] };
  const more = { ...LIMITS.more_sites, used: 0, notes: [] as WireNote[] };
  let omitted = 0;
  for (const { note } of ranked) {
    const size = Buffer.byteLength(JSON.stringify(note));
    const lists = note.path === undefined ? [hosts, more] : [more];
    const list = lists.find((one) => one.notes.length < one.count && one.used + size <= one.bytes);
    if (list === undefined) omitted += Number(saysSomething(note));
    else {
      list.notes.push(note);
      list.used += size;
    }
  }
  return {
    ...(hosts.notes.length > 0 && { sites: hosts.notes }),
    ...(more.notes.length > 0 && { more_sites: more.notes }),
    ...(omitted > 0 && { omitted_sites: omitted }),
  };
}

/**
 * Reads the notes of a record, one for each site. A path that this version cannot read is skipped, so that it does not hold
 * back the rest of the record.
 *
 * @param collection - the name of the mirror at this archive
 */
export function recordSiteNotes(
  { sites = [], more_sites = [] }: RecordSites,
  collection: string,
): readonly SiteSetting[] {
  const notes = [
    ...sites.map((note) => ({ collection, host: note.host, ...publicFields(note) })),
    ...more_sites.map(({ host, path, ...note }) => ({
      collection,
      host,
      ...(path && { path }),
      ...publicFields(note),
    })),
  ].filter((note) => sitePathProblem(note) === undefined);
  return [...new Map(notes.map((note) => [addressOfSite(note), note])).values()];
}
