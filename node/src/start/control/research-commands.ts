/** The commands that cite a capture and export rows. They read what an administrator may read. */
import { setTimeout as delay } from "node:timers/promises";
import Type, { type Static } from "typebox";
import type { AccessPolicy } from "../../archive/access.ts";
import type { ArchiveServices } from "../../archive/archive.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { ALL_ARCHIVES } from "../../contract/replay-path.ts";
import { citationIn, citationPath, MAX_URL_CHARS } from "../../features/citations/link.ts";
import { CITATION_TEXTS } from "../../features/citations/pages.ts";
import { plainReferences, referencesOf } from "../../features/citations/references.ts";
import { findShown, type Lookup, type Resolution, resolveCitation } from "../../features/citations/resolve.ts";
import { exportedCollection, exportedSearch } from "../../features/exports/exported.ts";
import { jsonLines } from "../../features/exports/json-lines.ts";
import { ControlError } from "../../operations/errors.ts";
import type { ReportReaders } from "../../operations/report-readers.ts";
import { periodIn } from "../../web/requests/typed-date.ts";
import { shownAppearance } from "../../web/ui/appearance.ts";

interface Research extends Pick<Lookup, "mementos" | "logger"> {
  readonly services: ArchiveServices;
  readonly access: AccessPolicy;
  readonly readers: ReportReaders;
  readonly stopped: AbortSignal;
}

export interface ResearchContext {
  /** @throws {Error} for a stopped node */
  readonly research: () => Research;
  readonly webUrl: () => string;
}

const Text = Type.Optional(Type.String({ maxLength: 1_024 }));

export const RESEARCH_SCHEMAS = {
  cite: Type.Object({ url: Type.String({ minLength: 1, maxLength: MAX_URL_CHARS }), collection: Text, time: Text }),
  "cite-verify": Type.Object({ link: Type.String() }),
  "export-start": Type.Object({
    rows: Type.Enum(["captures", "texts", "links"]),
    collections: Type.Array(Type.String(), { maxItems: 64 }),
    q: Text,
    from: Text,
    to: Text,
    sort: Type.Optional(Type.Enum(["newest", "oldest"])),
  }),
  "export-read": Type.Object({ id: Type.String() }),
} as const;

export type CitationRow = ReturnType<typeof rowOf>;

export interface ResearchResults {
  readonly cite: CitationRow;
  readonly "cite-verify": CitationRow;
  /** The id for `export-read`. */
  readonly "export-start": string;
  /** Whole lines, perhaps none; `null` after the last. */
  readonly "export-read": string | null;
}

type Run<C extends keyof ResearchResults> = (
  context: ResearchContext,
  params: Static<(typeof RESEARCH_SCHEMAS)[C]>,
  signal: AbortSignal,
) => Promise<ResearchResults[C]>;

const caller = { kind: "token" } as const;
const NEWEST = "99991231235959";
const PART_CHARS = 512 * 1024;
/** Well below the time limit of a command. Many captures in a row may have no rows. */
const PART_MS = 2_000;

const refused = (message: string) => new ControlError("REFUSED", { message });

export const RESEARCH_COMMANDS: { readonly [C in keyof ResearchResults]: Run<C> } = {
  cite: async (context, { url, collection = ALL_ARCHIVES, time }, signal) => {
    const research = context.research();
    const view = research.access.view(caller, collection);
    const wanted = periodIn("time", time)?.from ?? NEWEST;
    const nearest = await research.services.captureLists.best(view, url, wanted, signal);
    if (nearest === undefined) throw refused("this archive shows no capture of that URL");
    return rowOf(context, await findShown({ ...research, signal }, view, nearest));
  },
  "cite-verify": async (context, { link }, signal) => {
    const research = context.research();
    const cited = citationIn(link);
    if (cited === undefined) throw refused(CITATION_TEXTS.en.invalid);
    const all = research.access.view(caller, ALL_ARCHIVES);
    return rowOf(context, await resolveCitation({ ...research, signal }, all, cited));
  },
  "export-start": async (context, { rows, collections: named, q, ...search }) => {
    const { access, services, readers, stopped: signal } = context.research();
    const source = { access, services, caller, signal };
    const { collections, batches, shortfalls } =
      q === undefined
        ? exportedCollection(source, named[0] ?? "default", rows)
        : await exportedSearch(source, { q, ...search, ...(named.length > 0 && { collection: named }) }, rows);
    const hasNewRestriction = access.watchRestrictions(collections);
    const all = { requestedRows: Number.POSITIVE_INFINITY, allowedRows: Number.POSITIVE_INFINITY };
    const lines = jsonLines(batches, { ...all, shortfalls, describe: messageOf, breakOff: () => {} });
    const isAllowed = () => !hasNewRestriction() && collections.every((name) => access.isReadable(caller, name));
    return readers.open(partsOf(lines, isAllowed));
  },
  "export-read": (context, { id }) => context.research().readers.read(id),
};

function rowOf({ research, webUrl }: ResearchContext, found: Resolution) {
  if (found.kind !== "found") throw refused(CITATION_TEXTS.en.problems[found.kind].text);
  const { url, timestamp, digest, heldBy, isRestricted } = found.copy;
  const fields = research().services.settings.list("appearance");
  const { name, isNamed } = shownAppearance(fields.reduce((all, one) => Object.assign(all, one), {}));
  const cited = { ...found.copy, archive: isNamed ? name.en : undefined, link: webUrl() + citationPath(found.copy) };
  return { url, timestamp, digest, heldBy, isRestricted, ...plainReferences(referencesOf(cited, "en")) };
}

async function* partsOf(
  lines: AsyncIterator<Uint8Array, void>,
  isAllowed: () => boolean,
): AsyncGenerator<string, void> {
  let pending: ReturnType<typeof lines.next> | undefined;
  for (let isDone = false; !isDone; ) {
    let text = "";
    const timeUp = delay(PART_MS, undefined, { ref: false });
    while (text.length < PART_CHARS && !isDone) {
      pending ??= lines.next();
      const next = await Promise.race([pending, timeUp]);
      if (next === undefined) break;
      pending = undefined;
      isDone = next.done === true;
      text += Buffer.from(next.value ?? []).toString();
    }
    if (!isAllowed()) throw refused("a withdrawal or a stricter rule has ended the export; start it again");
    yield text;
  }
}
