/**
 * Finds the members of a configuration file that this version does not know. They do not stop the node, because they
 * can be those of a newer version. But one that may be a mistyped restriction closes what it could restrict.
 */

import { bareMinutesIn, minutesAdvice } from "../../contract/collections/bare-minutes.ts";
import { NodeConfigSchema } from "../../contract/config/config-schema.ts";
import { parseDurationMs } from "../../contract/input/duration-input.ts";
import { entryKey, membersOf } from "../../contract/settings/accept-entries.ts";
import { closedForNow, DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import type { Members } from "../../contract/settings/entry-kind.ts";
import type { Logger } from "../observability/logging.ts";

/** An unknown member. */
export interface ConfigProblem {
  /** JSON pointer. */
  readonly path: string;
  /** Collections that are private because of it. */
  readonly closedCollections: readonly string[];
  /** Whether it is in a rule of `login.roles`, which therefore gives no role. */
  readonly disablesRole?: boolean;
  /** The member is known, but has this age, whose unit is ambiguous. */
  readonly age?: string;
}

interface Shape {
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly items?: Shape;
  readonly anyOf?: readonly Shape[];
}

interface UnknownMember {
  /** Names and indexes that lead to it, and its name. */
  readonly path: readonly string[];
  readonly value: unknown;
}

type Names = Readonly<Record<"collections" | "mirrors", readonly string[]>>;

const RESTRICTIONS = ["access", "embargo", "embargoseconds", "exclude", "networks"];
const RESTRICTING_WORD =
  /embarg|exclu|access$|accesslevel|privat|^(?:is)?public$|hid(?:e|den)|restrict|block|deny|visib|rule|^acl|allow|withdr|sperr|<</;

/** @param typed - the file before its durations are converted */
export function ambiguousAges(typed: Members): readonly ConfigProblem[] {
  return (["collections", "mirrors"] as const).flatMap((kind) =>
    namesOf(kind, typed[kind]).flatMap((name, at) => {
      const entry = membersOf((typed[kind] as readonly unknown[])[at]);
      const age = bareMinutesIn(kind === "mirrors" ? membersOf(entry["rules"]) : entry);
      return age === undefined ? [] : { path: `/${kind}/${at}`, closedCollections: [name], age };
    }),
  );
}

/** @param written - not validated yet @param known - further problems, which close their collections too */
export function closeUnknownRestrictions(
  written: Members,
  known: readonly ConfigProblem[] = [],
): {
  readonly written: Members;
  readonly problems: readonly ConfigProblem[];
} {
  const { collections = [DEFAULT_COLLECTION], mirrors, login } = written;
  const names = { collections: namesOf("collections", collections), mirrors: namesOf("mirrors", mirrors) };
  const unknown = unknownIn(NodeConfigSchema as unknown as Shape, written, []).map((member) => ({
    path: `/${member.path.join("/")}`,
    closedCollections: collectionsClosedBy(member, names),
    // Without `collection`, a rule applies to the whole archive.
    disablesRole: member.path[0] === "login" && member.path[1] === "roles",
  }));
  const problems = [...unknown, ...known];
  const closed = new Set(problems.flatMap(({ closedCollections }) => closedCollections));
  // Closing only a mirror must not declare the default collection.
  const closesCollections = names.collections.some((name) => closed.has(name));
  const close = (collection: unknown, at: number): unknown =>
    closed.has(names.collections[at] ?? "")
      ? { ...membersOf(collection), ...closedForNow(membersOf(collection)["access"]) }
      : collection;
  const closeMirror = (mirror: unknown, at: number): unknown => {
    const entry = membersOf(mirror);
    const rules = { ...membersOf(entry["rules"]), access: "Private" };
    return closed.has(names.mirrors[at] ?? "") ? { ...entry, rules } : mirror;
  };
  const isIntact = (_rule: unknown, at: number) => !problems.some(({ path }) => path.startsWith(`/login/roles/${at}/`));
  const { roles } = membersOf(login);
  return {
    written: {
      ...written,
      ...(closesCollections && Array.isArray(collections) && { collections: collections.map(close) }),
      ...(Array.isArray(mirrors) && { mirrors: mirrors.map(closeMirror) }),
      ...(Array.isArray(roles) && { login: { ...membersOf(login), roles: roles.filter(isIntact) } }),
    },
    problems,
  };
}

function namesOf(kind: keyof Names, entries: unknown): readonly string[] {
  return Array.isArray(entries) ? entries.map((entry: unknown) => entryKey(kind, entry)) : [];
}

export function logConfigProblems(all: readonly ConfigProblem[], logger: Logger): void {
  for (const { path, closedCollections: collections, age } of all)
    if (age !== undefined)
      logger.error({ member: path, collections }, `${minutesAdvice(age)}; until then it is private`);
  const problems = all.filter(({ age }) => age === undefined);
  for (const { path, closedCollections: collections, disablesRole } of problems) {
    if (disablesRole === true) logger.error({ member: path }, "a login rule with an unknown field gives no role");
    if (collections.length === 0) continue;
    logger.error({ member: path, collections }, "an unknown field may be a restriction, so collections are private");
  }
  if (problems.length === 0) return;
  const members = problems.map(({ path }) => path);
  logger.warn({ members }, "ignoring configuration fields that this version does not know");
}

/**
 * A restriction at the top level is wrongly indented, so it may belong to any collection or mirror. A mistyped
 * `collections` may restrict the default one.
 */
function collectionsClosedBy({ path, value }: UnknownMember, names: Names): readonly string[] {
  const name = (path.at(-1) ?? "").toLowerCase().replace(/[-_ ]/g, "");
  const isRestriction = RESTRICTING_WORD.test(name) || RESTRICTIONS.some((known) => isMistyped(name, known, 2));
  const [kind, at] = path;
  if (at === undefined && isRestriction) return [...names.collections, ...names.mirrors];
  if (at === undefined) return isMistyped(name, "collections", 3) ? names.collections : [];
  if (kind !== "collections" && kind !== "mirrors") return [];
  const restricts = isRestriction || isInMirrorRules(path) || isRestrictingValue(value);
  return restricts ? names[kind].slice(Number(at), Number(at) + 1) : [];
}

function isInMirrorRules([kind, , field = ""]: readonly string[]): boolean {
  return kind === "mirrors" && isMistyped(field, "rules", 2);
}

function isRestrictingValue(value: unknown): boolean {
  return typeof value === "string" && (parseDurationMs(value) !== undefined || /^(?:private|federation)$/i.test(value));
}

/** Whether the words differ by at most this many missing, added or replaced letters. */
function isMistyped(typed: string, word: string, edits: number): boolean {
  if (Math.abs(typed.length - word.length) > edits) return false;
  if (typed === "" || word === "") return true;
  const [typedRest, wordRest] = [typed.slice(1), word.slice(1)];
  if (typed[0] === word[0]) return isMistyped(typedRest, wordRest, edits);
  const left = edits - 1;
  return (
    isMistyped(typedRest, wordRest, left) || isMistyped(typedRest, word, left) || isMistyped(typed, wordRest, left)
  );
}

/** The members of a value that its schema does not define, at any depth. */
function unknownIn(shape: Shape | undefined, value: unknown, path: readonly string[]): readonly UnknownMember[] {
  if (Array.isArray(value)) {
    const items = shape?.items ?? shape?.anyOf?.find((variant) => variant.items !== undefined)?.items;
    return value.flatMap((item: unknown, index) => unknownIn(items, item, [...path, String(index)]));
  }
  const variants = (shape?.anyOf ?? [shape]).map((variant) => variant?.properties).filter((one) => one !== undefined);
  if (variants.length === 0 || typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, member]: [string, unknown]) => {
    const known = variants.find((properties) => Object.hasOwn(properties, name))?.[name];
    return known === undefined ? [{ path: [...path, name], value: member }] : unknownIn(known, member, [...path, name]);
  });
}
