/** Bucket settings, from the configuration or from the files of a mounted Secret. */
import type { BucketAddressing } from "../../contract/config-schema.ts";
import type { BucketSettings } from "./bucket.ts";
import { bucketCredentials, optionalSetting, setting } from "./credentials.ts";
import { BucketError } from "./errors.ts";

interface ConfiguredBucket extends Omit<BucketSettings, "login"> {
  /** Folder; absent: see `bucketCredentials`. */
  readonly credentials?: string | undefined;
}

export function configuredBucket({ credentials, ...place }: ConfiguredBucket): BucketSettings {
  return { ...place, login: bucketCredentials(credentials, place.region) };
}

/**
 * Reads all bucket settings from one Secret, as used for backups. @throws {BucketError} `NO_SETTING`, `BAD_ENDPOINT`,
 * `BAD_ADDRESSING`
 */
export async function bucketSettings(folder: string): Promise<BucketSettings> {
  const endpoint = await setting(folder, "endpoint");
  if (!/^https?:$/.test(URL.parse(endpoint)?.protocol ?? "")) throw new BucketError("BAD_ENDPOINT", {});
  const region = await optionalSetting(folder, "region");
  return {
    endpoint,
    region,
    bucket: await setting(folder, "bucket"),
    prefix: await optionalSetting(folder, "prefix"),
    addressing: addressingOf(await optionalSetting(folder, "addressing")),
    login: bucketCredentials(folder, region),
  };
}

const ADDRESSINGS: readonly BucketAddressing[] = ["Path", "VirtualHost"];

/** Case-insensitive. */
function addressingOf(text: string | undefined): BucketAddressing | undefined {
  if (text === undefined) return undefined;
  const found = ADDRESSINGS.find((one) => one.toLowerCase() === text.toLowerCase());
  if (found === undefined) throw new BucketError("BAD_ADDRESSING", { given: text });
  return found;
}
