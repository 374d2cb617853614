/** The beginning of a takedown's record: how far the takedown has come, and what it still waits for. Pure. */
import type { ErasureStatus } from "../../../../model/takedowns/page-erasure.ts";
import { isFileId, type TakedownItem, type TakedownRecord } from "../../../../model/takedowns/takedown-record.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { obstacleText } from "../erasures/obstacle-items.ts";

export const RECORD_TEXTS = catalog("takedownRecords");

export interface RecordSection {
  readonly heading: string;
  /** Labels with their values. */
  readonly facts: readonly (readonly [string, string])[];
  readonly notes: readonly string[];
}

/** Leaves out the labels that have no value. */
export const factsOf = (facts: readonly (readonly (string | undefined)[])[]): RecordSection["facts"] =>
  facts.flatMap(([label = "", value]) => (value ? [[label, value] as const] : []));

/** Each file once, although the pages of a takedown may share it. */
export function rewrittenFiles(items: readonly TakedownItem[]): ErasureStatus["files"] {
  const named = items.flatMap(({ collection, erasure }) =>
    (erasure?.files ?? []).map((file) => [`${collection}/${file.hash}`, file] as const),
  );
  return [...new Map(named).values()];
}

export const isLifted = (items: readonly TakedownItem[]): boolean => items.every(({ state }) => state === "lifted");

/** What a holder has reported no longer matters once the takedown is lifted in its collection. */
export function holderText(
  { collection, state }: TakedownRecord["holders"][number],
  items: readonly TakedownItem[],
  language: Language,
): string {
  const own = items.filter((item) => item.collection === collection);
  return RECORD_TEXTS[language].holders[isLifted(own) ? "lifted" : state];
}

export function summarySection({ items, holders, backups }: TakedownRecord, language: Language): RecordSection {
  const t = RECORD_TEXTS[language];
  const files = rewrittenFiles(items);
  const erased = files.filter(({ takenDownAt }) => takenDownAt !== undefined).length;
  const counted = (states: readonly string[]) =>
    Array.from(
      Map.groupBy(states, (state) => state),
      ([state, same]) => (states.length === 1 ? state : `${state} (${same.length})`),
    ).join(" · ");
  const facts = factsOf([
    [t.summary.subject, t.summary.subjects(items[0]?.subject ?? "", items.length - 1)],
    [t.labels.state, counted(items.map(({ state }) => t.states[state]))],
    [t.files, files.length === 0 ? undefined : t.summary.files(files.length, erased)],
    [t.labels.stillIn, [...new Set(items.flatMap(({ stillIn }) => stillIn))].join(", ")],
    [t.holders.heading, counted(holders.map((one) => holderText(one, items, language))) || t.holders.none],
    [t.backups.heading, t.backups[backups.state]],
  ]);
  return { heading: t.summary.heading, facts, notes: [] };
}

export function waitsSection({ items, holders, backups }: TakedownRecord, language: Language): RecordSection {
  const { waits: t } = RECORD_TEXTS[language];
  if (isLifted(items)) return { heading: t.heading, facts: [], notes: [t.lifted] };
  const standing = items.filter(({ state }) => state !== "lifted");
  const ofHolder = ({ name, collection, state }: TakedownRecord["holders"][number]) => {
    const own = standing.filter((item) => item.collection === collection);
    if (own.length > 0 && state === "unknown") return t.confirmation(name);
    if (own.length > 0 && state === "overruled") return t.overruled(name);
    // Beside a page that is only hidden, the record does not tell whether a holder has erased the others.
    return own.length > 0 && state === "hidden" && own.every((item) => item.state === "erased") ? t.consent(name) : [];
  };
  const isErasing = standing.some(({ state, erasure }) => state === "erased" || (erasure && erasure.state !== "ended"));
  const notes = [
    ...(standing.some(({ erasure }) => erasure?.state === "working") ? [t.work] : []),
    ...(standing.some(isFileLeft) ? [t.file] : []),
    ...obstacleLines(standing, language),
    ...holders.flatMap(ofHolder),
    ...(isErasing && backups.state === "kept" ? [t.backups] : []),
  ];
  return { heading: t.heading, facts: [], notes: notes.length === 0 ? [t.nothing] : [...new Set(notes)] };
}

const isFileLeft = ({ id, state, stillIn }: TakedownItem): boolean =>
  isFileId(id) && state === "hidden" && stillIn.length === 0;

/** Every file of a site can have the same obstacle, so only the first file is named for each kind. */
function obstacleLines(items: readonly TakedownItem[], language: Language): readonly string[] {
  const obstacles = items.flatMap(({ erasure }) => erasure?.obstacles ?? []);
  const groups = Map.groupBy(obstacles, ({ kind, hash, subject }) => (hash ? kind : `${kind} ${subject}`));
  return Array.from(groups.values(), (same) => {
    const [first = "", ...more] = new Set(same.map((one) => obstacleText(one, language)));
    return more.length === 0 ? first : `${first} ${RECORD_TEXTS[language].waits.moreFiles(more.length)}`;
  });
}
