/**
 * Finds the members of a configuration file that this version does not know. They do not stop the node, because they
 * can be those of a newer version. But one that may be a mistyped restriction closes what it could restrict. Pure.
 */
import { type NodeConfig, NodeConfigSchema } from "../../contract/config-schema.ts";
import { parseDurationMs } from "../../contract/duration-input.ts";

/** An unknown member. */
export interface ConfigProblem {
  /** JSON pointer. */
  readonly path: string;
  /** Collections that are private because of it. */
  readonly closedCollections: readonly string[];
  /** Whether it is in a rule of `login.roles`, which therefore gives no role. */
  readonly disablesRole?: boolean;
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

const RESTRICTIONS = ["access", "embargo", "embargoseconds", "exclude", "networks"];
const RESTRICTING_WORD =
  /embarg|exclu|access$|accesslevel|privat|^(?:is)?public$|hid(?:e|den)|restrict|block|deny|visib|withdr|sperr/;

export function closeUnknownRestrictions(written: NodeConfig): {
  readonly config: NodeConfig;
  readonly problems: readonly ConfigProblem[];
} {
  const unknown = unknownIn(NodeConfigSchema as unknown as Shape, written, []);
  const problems = unknown.map((member) => ({
    path: `/${member.path.join("/")}`,
    closedCollections: collectionsClosedBy(member, written),
    // Without `group` or `collection`, a rule applies to every account or to the whole archive.
    disablesRole: member.path[0] === "login" && member.path[1] === "roles",
  }));
  const closed = new Set(problems.flatMap(({ closedCollections }) => closedCollections));
  const collections = written.collections.map((collection) =>
    closed.has(collection.name) ? { ...collection, access: "Private" as const, networks: [] } : collection,
  );
  const isIntact = (_rule: unknown, at: number) => !problems.some(({ path }) => path.startsWith(`/login/roles/${at}/`));
  const login = written.login && { login: { ...written.login, roles: written.login.roles.filter(isIntact) } };
  return { config: { ...written, collections, ...login }, problems };
}

/** A restriction at the top level is wrongly indented, so it may belong to any collection. */
function collectionsClosedBy({ path, value }: UnknownMember, { collections }: NodeConfig): readonly string[] {
  const names = collections.map(({ name }) => name);
  const name = (path.at(-1) ?? "").toLowerCase().replace(/[-_ ]/g, "");
  const isRestriction = RESTRICTING_WORD.test(name) || RESTRICTIONS.some((known) => isMistyped(name, known, 2));
  if (path.length === 1) return isRestriction ? names : [];
  if (path[0] !== "collections") return [];
  const restricts =
    typeof value === "string" && (parseDurationMs(value) !== undefined || /^(?:private|federation)$/i.test(value));
  return isRestriction || restricts ? names.slice(Number(path[1]), Number(path[1]) + 1) : [];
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
    return value.flatMap((item: unknown, index) => unknownIn(shape?.items, item, [...path, String(index)]));
  }
  const variants = (shape?.anyOf ?? [shape]).map((variant) => variant?.properties).filter((one) => one !== undefined);
  if (variants.length === 0 || typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, member]: [string, unknown]) => {
    const known = variants.find((properties) => Object.hasOwn(properties, name))?.[name];
    return known === undefined ? [{ path: [...path, name], value: member }] : unknownIn(known, member, [...path, name]);
  });
}
