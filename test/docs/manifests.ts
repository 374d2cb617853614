/** Finds the custom resources in the manual, including partial specs. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { KINDS, type KindName } from "@archivestream/crds";
import { parseAllDocuments } from "yaml";

export interface ShownManifest {
  /** Page and first line. */
  readonly place: string;
  readonly kind: KindName;
  readonly spec: object;
  /** Shown with its kind, so it must be valid as printed. */
  readonly isWhole: boolean;
}

const DOCS = join(import.meta.dirname, "../../docs");
/** A block of YAML, or one that a shell command gets as its input. */
const BLOCK = /```yaml\n(.*?)```|<<'EOF'\n(.*?)\nEOF/gs;

interface ShownObject {
  readonly kind?: string;
  readonly spec?: object;
}

export function manifestsOfTheManual(): readonly ShownManifest[] {
  const pages = readdirSync(DOCS, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".md"));
  return [...pages, "../README.md"].flatMap((page) => {
    const text = readFileSync(join(DOCS, page), "utf8");
    return [...text.matchAll(BLOCK)].flatMap(({ 1: block, 2: input, index }) => {
      const place = `${page}:${text.slice(0, index).split("\n").length}`;
      return objectsIn(block ?? input ?? "").map((object) => ({ place, ...object }));
    });
  });
}

function objectsIn(yaml: string): readonly Omit<ShownManifest, "place">[] {
  return parseAllDocuments(yaml).flatMap((document) => {
    const { kind, spec } = document.toJS() as ShownObject;
    if (spec === undefined) return [];
    const name = kind ?? kindWith(spec);
    return name in KINDS ? [{ kind: name as KindName, spec, isWhole: kind !== undefined }] : [];
  });
}

/** The first kind that has all fields of a part of a spec. */
function kindWith(spec: object): KindName {
  const names = Object.keys(KINDS) as KindName[];
  const fits = names.find((name) => Object.keys(spec).every((field) => field in KINDS[name].spec.properties));
  if (fits === undefined) throw new Error(`no kind has all of these fields: ${Object.keys(spec).join(", ")}`);
  return fits;
}
