/** Checks the chart's `archiveDefaults` as the API server would check the same fields of an ArchiveNode. Pure. */
import { type ArchiveDefaults, ArchiveDefaultsSchema, isCron } from "@archivestream/crds";
import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import { isTimeZone } from "@archivestream/node/contract";
import { Value } from "typebox/value";

/** As `MIN_STORAGE_SIZE`, which is checked for each archive. */
const MIN_SIZE = "512Mi";

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}

/** @param problems - gets one line for each, which names the value of the chart */
export function parseArchiveDefaults(json: string | undefined, problems: string[]): ArchiveDefaults | undefined {
  if (json === undefined) return undefined;
  let given: unknown;
  try {
    given = JSON.parse(json);
  } catch {
    problems.push("ARCHIVE_DEFAULTS must be the chart's archiveDefaults as JSON");
    return undefined;
  }
  const defaults = withoutEmpty(given);
  const malformed = [
    ...unknownFields(ArchiveDefaultsSchema as Schema, defaults, ""),
    ...Value.Errors(ArchiveDefaultsSchema, defaults).map(
      ({ instancePath, message }) => `${instancePath.replace(/\/(\d+)/g, "[$1]").replaceAll("/", ".")} ${message}`,
    ),
  ];
  const found = malformed.length > 0 ? malformed : contradictions(defaults as ArchiveDefaults);
  problems.push(...found.map((problem) => `archiveDefaults${problem}`));
  return found.length > 0 ? undefined : (defaults as ArchiveDefaults);
}

/** Helm has `{}` for a default that is not set, and `--reuse-values` passes on the `null` that removed a value. */
function withoutEmpty(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const members = Object.entries(value).map(([name, member]) => [name, withoutEmpty(member)] as const);
  return Object.fromEntries(members.filter(([, member]) => member !== null && JSON.stringify(member) !== "{}"));
}

function unknownFields({ properties, items }: Schema, value: unknown, path: string): readonly string[] {
  if (Array.isArray(value))
    return value.flatMap((item, place) => unknownFields(items ?? {}, item, `${path}[${place}]`));
  if (properties === undefined || typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, member]) =>
    Object.hasOwn(properties, name)
      ? unknownFields(properties[name] ?? {}, member, `${path}.${name}`)
      : [`${path}.${name} is unknown; use one of ${Object.keys(properties).join(", ")}`],
  );
}

function contradictions({
  resources: { requests = {}, limits = {} } = {},
  storage,
  backup,
}: ArchiveDefaults): string[] {
  const amount = (quantity: string | number) => quantityBytes(String(quantity));
  const found = Object.entries(requests)
    .filter(([name, request]) => amount(request) > amount(limits[name] ?? request))
    .map(([name]) => `.resources.requests.${name} must not exceed its limit`);
  if (amount(storage?.size ?? MIN_SIZE) < amount(MIN_SIZE)) found.push(`.storage.size must be ${MIN_SIZE} or more`);
  if (backup === undefined) return found;
  if (backup.destinationRef === undefined) found.push(".backup needs destinationRef");
  if (backup.volume !== undefined) found.push(".backup.volume can be set only in an ArchiveNode");
  if (backup.schedule !== undefined && !isCron(backup.schedule))
    found.push(`.backup.schedule must be five fields of cron, as in 30 2 * * *, or a name such as @daily`);
  if (!isTimeZone(backup.timeZone ?? "UTC")) found.push(".backup.timeZone must be an IANA name, such as Europe/Berlin");
  return found;
}
