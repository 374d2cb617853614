/**
 * Tells whether the signer of one collection record knew another. Versions cannot, because they are times, and an owner that has
 * lost a record goes on to sign later ones. Pure.
 *
 * A **run** is the life of one process of the owner, which loses nothing. A **mark** names one change of the restrictions: the
 * version of the first change in its run, and its own version. A **lineage** has the latest known mark of each run.
 */
import Type, { type Static } from "typebox";

/** Earlier runs count as known. Only runs that have changed restrictions have a mark. */
export const MAX_RUNS = 256;

const Version = Type.Integer({ minimum: 0, maximum: 8.64e15 });
export const MarkSchema = Type.Object({ run: Version, version: Version });
export type Mark = Static<typeof MarkSchema>;

export const LineageSchema = Type.Array(MarkSchema, { minItems: 1, maxItems: MAX_RUNS });
export type Lineage = readonly Mark[];

interface Statement {
  readonly version: number;
  /** The last one is the statement's own mark. Absent in the records of earlier releases. */
  readonly lineage?: Lineage | undefined;
}

/** A mark from the future would make later changes of its run count as known. */
const isPossible = ({ run, version }: Mark, statement: Statement): boolean =>
  run <= version && version <= statement.version;

export function markOf(statement: Statement): Mark | undefined {
  const mark = statement.lineage?.at(-1);
  return mark !== undefined && isPossible(mark, statement) ? mark : undefined;
}

export const marksOf = (statements: readonly Statement[]): Mark[] => statements.flatMap((one) => markOf(one) ?? []);

/** What an archive knows once it has applied the restrictions of these statements. */
export const lineageOf = (...statements: readonly Statement[]): Lineage =>
  union(statements.flatMap((one) => one.lineage?.filter((mark) => isPossible(mark, one)) ?? []));

export function knows(lineage: Lineage | undefined, mark: Mark): boolean {
  if (lineage === undefined) return false;
  if (lineage.length >= MAX_RUNS && lineage.every(({ run }) => run > mark.run)) return true;
  return lineage.some(({ run, version }) => run === mark.run && version >= mark.version);
}

/** Whether the statement has restrictions that were neither applied nor ended by whoever has this lineage. */
export function isUnknownTo(lineage: Lineage | undefined, statement: Statement): boolean {
  const mark = markOf(statement);
  return mark !== undefined && !knows(lineage, mark);
}

/** The latest mark of each of the latest runs, oldest first. */
export function union(marks: readonly Mark[]): Lineage {
  const latest = new Map<number, number>();
  for (const { run, version } of marks) latest.set(run, Math.max(version, latest.get(run) ?? 0));
  const all = Array.from(latest, ([run, version]) => ({ run, version }));
  return all.sort((one, other) => one.run - other.run).slice(-MAX_RUNS);
}

/**
 * The lineage of a record that changes the restrictions.
 *
 * @param run - that of this process, if it has one. A clock that was set back ends it
 */
export function extended(known: Lineage, run: number | undefined, version: number): Mark[] {
  const last = known.find((mark) => mark.run === run);
  const own = { run: last !== undefined && last.version < version ? last.run : version, version };
  return [...known.filter((mark) => mark.run !== own.run).slice(1 - MAX_RUNS), own];
}

/** The form in a query. */
export const marksText = (marks: readonly Mark[]): string =>
  marks.map(({ run, version }) => `${run}-${version}`).join();

export function marksIn(text: string | undefined): readonly Mark[] {
  return (text?.split(",") ?? []).map((one) => {
    const [run = 0, version = 0] = one.split("-").map(Number);
    return { run, version };
  });
}
