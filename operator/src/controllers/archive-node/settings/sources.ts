/** Converts the items of `spec.ingest` to entries of the settings model. Pure. */
import type { SourceConfig } from "@archivestream/node/contract";
import { timesForNode } from "../../../cluster/schedule.ts";
import type { EffectiveNode } from "../effective.ts";
import { credentialsFolder, volumeFolder } from "./entry-paths.ts";

type SourceSpec = NonNullable<EffectiveNode["spec"]["ingest"]>[number];

/** @returns undefined for a kind of source that only a newer API has */
export function sourceOf(source: SourceSpec, firstCollection: string): SourceConfig | undefined {
  const { name, collection = firstCollection, inPlace, copy } = source;
  const from = placeOf(source);
  const timing = timesForNode(source);
  return (
    from && { name, collection, ...timing, from, ...(inPlace === true && { inPlace }), ...(copy === true && { copy }) }
  );
}

function placeOf({ volume, http, wasapi, s3, azure }: SourceSpec): SourceConfig["from"] | undefined {
  const credentials = (secret: { readonly name: string } | undefined) =>
    secret && { credentials: credentialsFolder(secret.name) };
  if (http !== undefined) return { urls: [...http.urls] };
  if (volume !== undefined) return { folder: `${volumeFolder(volume.claimName)}${insideOf(volume.path)}` };
  if (s3 !== undefined) {
    const { endpoint, credentialsRef, ...place } = s3;
    return { s3: endpoint, ...place, ...credentials(credentialsRef) };
  }
  if (azure !== undefined) {
    const { endpoint, credentialsRef, ...place } = azure;
    return { azure: endpoint, ...place, ...credentials(credentialsRef) };
  }
  if (wasapi === undefined) return undefined;
  const { url, sourceCollection, credentialsRef } = wasapi;
  return {
    wasapi: url,
    ...(sourceCollection === undefined ? {} : { sourceCollection }),
    ...credentials(credentialsRef),
  };
}

/**
 * The normalised path inside the volume, with a slash before each segment. A path that escapes the volume stops at its
 * root.
 */
export function insideOf(path = ""): string {
  const inside: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") inside.pop();
    else if (part !== "" && part !== ".") inside.push(`/${part}`);
  }
  return inside.join("");
}
