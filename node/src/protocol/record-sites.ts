/**
 * Writes and reads the public notes on sites (title, description and so on) in a collection record, by which mirrors get them.
 * The record has two lists, `sites` and `more_sites`, because the first signed records had only `sites`, for
 * sites that are a whole host. Pure.
 */
import Type, { type Static } from "typebox";
import { addressOfSite, SITE_HOST, SITE_PATH } from "../contract/collections/site-address.ts";
import {
  continuationProblem,
  type SiteNote,
  SiteNoteSchema,
  type SiteSetting,
  sitePathProblem,
} from "../contract/settings/sites.ts";

/**
 * The largest number and total size of the site notes in each of the two lists of a collection record. They are limited because
 * the whole record is sent again after every change. The owner leaves out the notes that do not fit.
 */
const LIMITS = {
  sites: { count: 256, bytes: 256 * 1024 },
  more_sites: { count: 2_000, bytes: 512 * 1024 },
} as const;

const HostNote = Type.Object({ host: Type.String(SITE_HOST), ...SiteNoteSchema.properties });
const AnyNote = Type.Object({ ...HostNote.properties, path: Type.Optional(Type.String(SITE_PATH)) });
type WireNote = Static<typeof AnyNote>;

export const RecordSitesSchema = Type.Object({
  sites: Type.Optional(Type.Array(HostNote, { maxItems: LIMITS.sites.count })),
  /**
   * The notes on sites that are only a part of a host, such as `town.example/club/`, and those on whole hosts for which the
   * list `sites` has no room.
   */
  more_sites: Type.Optional(Type.Array(AnyNote, { maxItems: LIMITS.more_sites.count })),
  /** How many site notes the owner has left out, because neither `sites` nor `more_sites` had room for them. */
  omitted_sites: Type.Optional(Type.Integer({ minimum: 1, maximum: 1e9 })),
});
type RecordSites = Static<typeof RecordSitesSchema>;

/**
 * Copies the public fields of a site's note, each by its name. So no other field, such as a private one, can be sent to a
 * mirror or be taken over from a peer's record.
 */
function publicFields(note: SiteNote): SiteNote {
  const fields: SiteNote = {};
  for (const name of ["featured", "unlisted"] as const) if (note[name]) fields[name] = true;
  for (const name of ["title", "description", "creator", "language", "rights"] as const) {
    const text = note[name];
    if (text) fields[name] = text.toWellFormed();
  }
  if (note.subjects?.length) fields.subjects = note.subjects.map((subject) => subject.toWellFormed());
  const next = note.continuesAt;
  if (next !== undefined && continuationProblem(next) === undefined)
    fields.continuesAt = { address: next.address, ...(next.collection && { collection: next.collection }) };
  return fields;
}

/**
 * Caches the results of `wireSites`, by the array of all site notes and then by collection. A collection record is built again
 * after each new file, but the array stays the same object until a note changes, so the notes need not be sorted each time.
 */
const derived = new WeakMap<readonly SiteSetting[], Map<string, RecordSites>>();

/**
 * The fields of a collection record that carry the public notes on the collection's sites.
 *
 * @param notes - the site notes of all collections of this archive
 * @param open - the collections that anybody may mirror. A relation to a site of any other collection is left out
 */
export function wireSites(
  notes: readonly SiteSetting[],
  collection: string,
  open: readonly string[] = [],
): RecordSites {
  const key = [collection, ...open].join(" ");
  const sendable = ({ continuesAt, ...note }: SiteSetting): SiteSetting =>
    continuesAt && (continuesAt.collection === undefined || open.includes(continuesAt.collection))
      ? { ...note, continuesAt }
      : note;
  const known = derived.get(notes) ?? new Map<string, RecordSites>();
  const members = known.get(key) ?? fittingNotes(notes.filter((note) => note.collection === collection).map(sendable));
  derived.set(notes, known.set(key, members));
  return members;
}

/**
 * Whether a site's note has any field besides `host`. A note without one changes nothing for readers, so it is the first to be
 * left out of a full record, and is not counted as omitted.
 */
const saysSomething = (note: WireNote): boolean => Object.keys(note).length > 1;

/**
 * Fills the lists `sites` and `more_sites` of a collection record with site notes, up to their limits. Notes that hide a site
 * from the readers' list (`unlisted`) or put it first there (`featured`) are placed first, so they are the last to be left out.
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
 * Reads the site notes from an owner's collection record, one for each site. A note whose `path` this version does not accept
 * is skipped, so that the mirror can still apply the rest of the record.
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
