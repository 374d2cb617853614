/**
 * Translates settings that are written as in an ArchiveNode, such as `embargo: 30d`, to the names and units of the
 * configuration file. What cannot be translated stays as it is, for validation to reject or report. Pure.
 */

import { parseDurationMs } from "../../contract/input/duration-input.ts";
import { parseBytes } from "../../contract/input/size-input.ts";
import { archiveNodeField, LINK_FIELDS } from "../../contract/settings/appearance.ts";
import type { FieldProblem } from "../../contract/settings/entry-kind.ts";

interface Unconverted extends FieldProblem {
  /** JSON pointer of the member with the file's name. */
  readonly movedTo: string;
}

type Members = Record<string, unknown>;
/** @throws {RangeError} with what to write instead */
type Convert = (value: unknown) => unknown;

interface Translation {
  /** JSON pointer of the objects that have the member; `*` is each item of a list. */
  readonly in: string;
  /** Paths below these objects. */
  readonly from: string;
  readonly to: string;
  readonly convert?: Convert;
}

function milliseconds(value: unknown): number {
  const ms = parseDurationMs(String(value));
  if (ms === undefined) throw new RangeError("write a duration with its unit, such as 30d, 12h or 90s");
  return ms;
}

const seconds: Convert = (value) => Math.ceil(milliseconds(value) / 1_000);

/** Converts a Kubernetes quantity, such as `10Gi`. */
const bytes: Convert = (value) => (typeof value === "string" ? (parseBytes(value) ?? value) : value);

/** Applied in this order. */
const TRANSLATIONS: readonly Translation[] = [
  { in: "/collections/*", from: "embargo", to: "embargoSeconds", convert: seconds },
  { in: "/mirrors/*", from: "rules/embargo", to: "rules/embargoSeconds", convert: seconds },
  { in: "", from: "crawl", to: "crawls" },
  { in: "/crawls/*", from: "politeness/delay", to: "delayMs", convert: milliseconds },
  { in: "/crawls/*", from: "politeness/perHost", to: "perHost" },
  { in: "/crawls/*", from: "limits/duration", to: "limits/seconds", convert: seconds },
  { in: "/crawls/*", from: "limits/bytes", to: "limits/bytes", convert: bytes },
  { in: "/crawls/*", from: "hostLimits/bytes", to: "hostLimits/bytes", convert: bytes },
  { in: "", from: "ingest", to: "sources" },
  { in: "/sources/*", from: "http/urls", to: "from/urls" },
  { in: "/sources/*", from: "wasapi/url", to: "from/wasapi" },
  { in: "/sources/*", from: "wasapi/sourceCollection", to: "from/sourceCollection" },
  { in: "/sources/*", from: "s3/endpoint", to: "from/s3" },
  ...["bucket", "prefix", "region", "addressing"].map((name) => ({
    in: "/sources/*",
    from: `s3/${name}`,
    to: `from/${name}`,
  })),
  { in: "/sources/*", from: "azure/endpoint", to: "from/azure" },
  ...["bucket", "prefix"].map((name) => ({ in: "/sources/*", from: `azure/${name}`, to: `from/${name}` })),
  { in: "/backup", from: "retention/copies", to: "copies" },
  { in: "/backup", from: "retention/age", to: "ageSeconds", convert: seconds },
  ...LINK_FIELDS.map((field) => ({ in: "/appearance", from: archiveNodeField(field), to: field })),
  { in: "/login", from: "clientID", to: "clientId" },
  { in: "", from: "storage/objectStore", to: "objectStore" },
  { in: "", from: "endpoint/archivedSites", to: "archivedSites" },
  { in: "", from: "endpoint/replayHost", to: "replayHost" },
  { in: "", from: "endpoint/trustedProxies", to: "trustedProxies" },
];

/**
 * If a setting has both names, the longer embargo applies. Of other settings, that with the file's name applies, and the
 * other one stays as an unknown member.
 * A value that cannot be converted becomes `null`, so that validation rejects its entry.
 */
export function withFileNames(written: unknown): {
  readonly config: unknown;
  readonly problems: readonly Unconverted[];
} {
  // Also separates the objects that YAML aliases share.
  const config: unknown = JSON.parse(JSON.stringify(written ?? null));
  const problems = TRANSLATIONS.flatMap((translation) =>
    objectsAt(config, translation.in).flatMap(([pointer, object]) => translate(object, translation, pointer) ?? []),
  );
  for (const [, collection] of objectsAt(config, "/collections/*")) {
    for (const [name, value] of Object.entries({ embargoSeconds: 0, exclude: [] })) {
      if (!(name in collection)) collection[name] = value;
    }
  }
  return { config, problems };
}

function translate(
  object: Members,
  { from, to, convert = (value) => value }: Translation,
  pointer: string,
): Unconverted | undefined {
  const written = valueAt(object, from);
  if (written === undefined) return undefined;
  const other = from === to ? undefined : valueAt(object, to);
  const isEmbargo = to.endsWith("embargoSeconds");
  if (other !== undefined && !isEmbargo) return undefined;
  let value: unknown;
  try {
    value = convert(written);
  } catch (error) {
    remove(object, from);
    set(object, to, null);
    return {
      path: `${pointer}/${from}`,
      movedTo: `${pointer}/${to}`,
      problem: error instanceof Error ? error.message : "",
    };
  }
  remove(object, from);
  // An invalid `embargoSeconds` stays, so that it is rejected.
  const isOtherKept = other !== undefined && !(Number(other) <= Number(value));
  if (!isOtherKept) set(object, to, value);
  return undefined;
}

function isMembers(value: unknown): value is Members {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function objectsAt(config: unknown, pointer: string): readonly (readonly [pointer: string, object: Members])[] {
  const [, name, each] = pointer.split("/");
  const value = name === undefined ? config : valueAt(config, name);
  if (each === undefined) return isMembers(value) ? [[pointer, value]] : [];
  const items: readonly unknown[] = Array.isArray(value) ? value : [];
  return items.flatMap((item, at) => (isMembers(item) ? [[`/${name}/${at}`, item] as const] : []));
}

function valueAt(object: unknown, path: string): unknown {
  return path.split("/").reduce((value, name) => (isMembers(value) ? value[name] : undefined), object);
}

/** Also removes a parent that becomes empty. */
function remove(object: Members, path: string): void {
  const [name = "", inner] = path.split("/");
  const parent = object[name];
  if (inner !== undefined && isMembers(parent)) {
    Reflect.deleteProperty(parent, inner);
    if (Object.keys(parent).length > 0) return;
  }
  Reflect.deleteProperty(object, name);
}

function set(object: Members, path: string, value: unknown): void {
  const [name = "", inner] = path.split("/");
  const parent = object[name];
  object[name] = inner === undefined ? value : { ...(isMembers(parent) ? parent : {}), [inner]: value };
}
