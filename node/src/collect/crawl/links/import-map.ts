/** Reads import maps, and resolves module specifiers with them (HTML, 8.1.5). Pure. */

/** Specifiers with their absolute URLs. */
type Specifiers = Readonly<Record<string, string>>;

/** By the URL prefix of the modules that they apply to. The empty prefix stands for `imports`. */
export type ImportMap = Readonly<Record<string, Specifiers>>;

/** A map is stored with the queued scripts of its page. */
const MAX_CHARS = 256 * 1024;
const MAX_SPECIFIER_CHARS = 2_048;
const MAX_FOLDERS = 30;

const entriesOf = (value: unknown): readonly [string, unknown][] =>
  typeof value === "object" && value !== null ? Object.entries(value) : [];

/** Other specifiers, such as `react`, have a meaning only in a map. */
const asUrl = (specifier: string, base: string): string | undefined =>
  URL.parse(specifier, /^\.{0,2}\//.test(specifier) ? base : undefined)?.href;

/** @param earlier - of the same page; its entries take precedence */
export function readImportMap(json: string, base: string, earlier: ImportMap = {}): ImportMap {
  const { imports, scopes } = parsed(json);
  const merged = new Map(Object.entries(earlier));
  let room = MAX_CHARS - JSON.stringify(earlier).length;
  for (const [scope, specifiers] of [["", imports] as const, ...entriesOf(scopes)]) {
    const prefix = scope === "" ? "" : URL.parse(scope, base)?.href;
    if (prefix === undefined) continue;
    const added = entriesOf(specifiers).flatMap(([specifier, address]) => {
      const url = room > 0 && typeof address === "string" ? asUrl(address, base) : undefined;
      if (url === undefined) return [];
      const key = asUrl(specifier, base) ?? specifier;
      room -= prefix.length + key.length + url.length;
      return [[key, url] as const];
    });
    if (added.length > 0) merged.set(prefix, { ...Object.fromEntries(added), ...merged.get(prefix) });
  }
  return Object.fromEntries(merged);
}

function parsed(json: string): { readonly imports?: unknown; readonly scopes?: unknown } {
  try {
    return json.length > MAX_CHARS ? {} : Object.fromEntries(entriesOf(JSON.parse(json)));
  } catch {
    return {};
  }
}

/** The modules that a map names. Scripts may compute their specifiers. */
export const mappedModules = (map: ImportMap): readonly string[] =>
  Object.values(map).flatMap((specifiers) => Object.values(specifiers).filter((url) => !url.endsWith("/")));

/** @param base - URL of the importing module @returns a function that gives `undefined` where a browser would fail */
export function moduleResolver(base: string, map: ImportMap = {}): (specifier: string) => string | undefined {
  const scopes = [...prefixesOf(base), ""]
    .map((prefix) => ownValue(map, prefix))
    .filter((scope) => scope !== undefined);
  return (specifier) => {
    if (specifier.length > MAX_SPECIFIER_CHARS) return undefined;
    const url = asUrl(specifier, base);
    const name = url ?? specifier;
    const prefixes = scopes.length === 0 ? [] : prefixesOf(name);
    for (const scope of scopes) {
      const prefix = prefixes.find((one) => Object.hasOwn(scope, one));
      if (prefix !== undefined) return `${scope[prefix]}${name.slice(prefix.length)}`;
    }
    return url;
  };
}

const ownValue = (map: ImportMap, key: string): Specifiers | undefined =>
  Object.hasOwn(map, key) ? map[key] : undefined;

/** The name itself and its folders, the longest first. */
function prefixesOf(name: string): readonly string[] {
  const folders: string[] = [];
  for (let at = name.indexOf("/"); at !== -1 && folders.length < MAX_FOLDERS; at = name.indexOf("/", at + 1)) {
    folders.push(name.slice(0, at + 1));
  }
  return [name, ...folders.reverse()];
}
