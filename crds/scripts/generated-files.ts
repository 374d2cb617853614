/** Names and contents of all files that are made from the schemas. Pure, so that a test can compare them. */
import { stringify } from "yaml";
import { KINDS } from "../src/kinds.ts";
import { customResourceDefinition } from "../src/manifest.ts";
import { mergeSchema } from "../src/merge-schema.ts";
import { nameReferences } from "../src/name-references.ts";
import { referencePages } from "../src/reference.ts";

const HEADER = "# Made by `npm run generate` from crds/src. Do not edit.\n";
const yamlOf = (value: object) => HEADER + stringify(value, { lineWidth: 0, aliasDuplicateObjects: false });

/** Contents by path from the repository's root; with `release` also the baseline of the compatibility gate. */
export function generatedFiles(options: { readonly release: boolean }): Readonly<Record<string, string>> {
  const folders = ["crds", "charts/archive-operator/files/crds", ...(options.release ? ["crds/released"] : [])];
  const manifests = Object.values(KINDS).flatMap((kind) => {
    const text = yamlOf(customResourceDefinition(kind));
    return folders.map((folder) => [`${folder}/${kind.plural}.yaml`, text] as const);
  });
  const pages = Object.entries(referencePages()).map(([name, text]) => [`docs/reference/${name}`, text] as const);
  const forKustomize = ["deploy/kustomize/kustomize-schema.yaml", yamlOf(mergeSchema(Object.values(KINDS)))] as const;
  const names = ["deploy/kustomize/kustomize-names.yaml", yamlOf(nameReferences(Object.values(KINDS)))] as const;
  return Object.fromEntries([...manifests, forKustomize, names, ...pages]);
}
