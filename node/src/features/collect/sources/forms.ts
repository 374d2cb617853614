/** Converts between a source and the fields of its form. Pure. */
import type { Allowance } from "../../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { filled, type TypedValues, withoutUndefined } from "../../../web/ui/typed-values.ts";

export const SOURCE_TYPES = ["folder", "urls", "s3", "azure", "wasapi"] as const;
export type SourceType = (typeof SOURCE_TYPES)[number];

const SCHEDULES: TypedValues = { hourly: "0 * * * *", daily: "0 3 * * *", weekly: "0 3 * * 0" };

/** The choices of where the files are kept, besides the default of importing them. */
const STORAGES = { inPlace: { inPlace: true }, copy: { inPlace: true, copy: true } } as const;

export function storageOf({
  inPlace,
  copy,
}: { readonly [F in "inPlace" | "copy"]?: boolean | undefined }): keyof typeof STORAGES | "" {
  if (inPlace !== true) return "";
  return copy === true ? "copy" : "inPlace";
}

export function typeOf({ from }: SourceConfig): SourceType {
  return SOURCE_TYPES.find((type) => type in from) ?? "urls";
}

/** Not validated yet. */
export function sourceOf(type: SourceType, values: TypedValues): SourceConfig {
  const { name = "", collection = "", schedule = "", cron } = values;
  return withoutUndefined({
    name: name.trim(),
    collection,
    schedule: schedule === "custom" ? (cron ?? "").trim() : new Map(Object.entries(SCHEDULES)).get(schedule),
    timeZone: filled(values["timeZone"]),
    ...new Map(Object.entries(STORAGES)).get(values["storage"] ?? ""),
    from: locationOf(type, values),
  }) as SourceConfig;
}

function locationOf(type: SourceType, values: TypedValues): object {
  const field = (name: string) => filled(values[name]);
  const credentials = field("credentials");
  const service = field("service") ?? "";
  if (type === "urls") return { urls: field("urls")?.split(/\s+/) ?? [] };
  if (type === "wasapi") return { wasapi: service, sourceCollection: field("sourceCollection"), credentials };
  if (type === "folder") {
    const inside = field("subfolder")?.replace(/^\/+/, "");
    const root = field("root") ?? "";
    return { folder: inside === undefined ? root : `${root.replace(/\/$/, "")}/${inside}` };
  }
  const bucket = { [type]: service, bucket: field("bucket") ?? "", prefix: field("prefix"), credentials };
  return type === "s3" ? { ...bucket, region: field("region"), addressing: field("addressing") } : bucket;
}

export function valuesOf(source: SourceConfig, allowance: Allowance): TypedValues {
  const { name, collection, schedule: cron, timeZone, from } = source;
  const preset = cron === undefined ? "" : Object.keys(SCHEDULES).find((key) => SCHEDULES[key] === cron);
  const common = {
    name,
    collection,
    storage: storageOf(source),
    timeZone,
    ...(preset === undefined ? { schedule: "custom", cron } : { schedule: preset }),
  };
  if ("urls" in from) return { ...common, urls: from.urls.join("\n") };
  if (!("folder" in from)) return { ...common, ...from, service: (from as TypedValues)[typeOf(source)] };
  const isRoot = (root: string) => `${from.folder}/`.startsWith(root.replace(/\/?$/, "/"));
  const root = allowance.folders?.find(isRoot) ?? from.folder;
  return { ...common, root, subfolder: from.folder.slice(root.length).replace(/^\//, "") };
}
