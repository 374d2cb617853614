/** Opens buckets. A provider's library is loaded on first use: it takes memory and time, and most nodes need none. */
import type {
  BackupLocation,
  BucketAddressing,
  BucketEncryption,
  BucketProvider,
} from "../../contract/config/bucket-fields.ts";
import { MARKER } from "../locations/folders/object-names.ts";
import type { Access } from "./access.ts";
import { Bucket } from "./bucket.ts";
import type { BucketService, BucketSettings, FolderSettings } from "./bucket-service.ts";
import { BucketError } from "./errors.ts";
import { optionalSetting, setting } from "./secret-files.ts";

const PROVIDERS: Readonly<Record<BucketProvider, (settings: BucketSettings) => Promise<BucketService>>> = {
  S3: async (settings) => new (await import("./s3/s3-service.ts")).S3Service(settings),
  Azure: async (settings) => new (await import("./azure/azure-service.ts")).AzureService(settings),
};

const ADDRESSINGS: readonly BucketAddressing[] = ["Path", "VirtualHost"];
const ENCRYPTIONS: readonly BucketEncryption[] = ["AES256", "aws:kms", "aws:kms:dsse"];

const folderService = async (folder: string) => new (await import("./folder/folder-service.ts")).FolderService(folder);

export async function openBucket(settings: BucketSettings | FolderSettings, access: Access): Promise<Bucket> {
  if ("folder" in settings) {
    const { folder, prefix } = settings;
    return new Bucket(
      await folderService(folder),
      { endpoint: "the file system", bucket: folder, prefix },
      access,
      "folder",
    );
  }
  const service = await PROVIDERS[settings.provider ?? "S3"]({ ...settings, fence: access.fence });
  return new Bucket(service, settings, access);
}

/**
 * Writes the marker, without which a folder is unavailable.
 *
 * @returns false if it had one already
 * @throws {BucketError}
 */
export async function initializeFolder(folder: string, signal: AbortSignal): Promise<boolean> {
  return (await folderService(folder)).initialize(signal);
}

/** The node id of the archive whose backups are wanted, if the location names one. */
export async function namedArchive(location: BackupLocation): Promise<string | undefined> {
  return typeof location === "string" ? optionalSetting(location, "archive") : location.archive;
}

/**
 * Opens the location of backups: a bucket whose settings are all in one Secret, or a folder.
 *
 * @throws {BucketError} `NO_SETTING`, `NOT_SETTINGS`, `BAD_ENDPOINT`, `BAD_PROVIDER`, `BAD_ADDRESSING`, `BAD_ENCRYPTION`
 */
export async function openBucketOfSecret(location: BackupLocation, access: Access): Promise<Bucket> {
  return openBucket(typeof location === "string" ? await settingsIn(location) : { folder: location.folder }, access);
}

async function settingsIn(folder: string): Promise<BucketSettings> {
  const endpoint = await setting(folder, "endpoint").catch(async (error: unknown) => {
    throw (await optionalSetting(folder, MARKER)) === undefined ? error : new BucketError("NOT_SETTINGS", { folder });
  });
  if (!/^https?:$/.test(URL.parse(endpoint)?.protocol ?? "")) throw new BucketError("BAD_ENDPOINT", {});
  const optional = (name: string) => optionalSetting(folder, name);
  return {
    provider: oneOf(Object.keys(PROVIDERS) as BucketProvider[], await optional("provider"), "BAD_PROVIDER"),
    endpoint,
    bucket: await setting(folder, "bucket"),
    prefix: await optional("prefix"),
    region: await optional("region"),
    addressing: oneOf(ADDRESSINGS, await optional("addressing"), "BAD_ADDRESSING"),
    encryption: oneOf(ENCRYPTIONS, await optional("encryption"), "BAD_ENCRYPTION"),
    kmsKey: await optional("kms-key"),
    credentials: folder,
  };
}

/** Case-insensitive. */
function oneOf<T extends string>(
  allowed: readonly T[],
  given: string | undefined,
  code: "BAD_PROVIDER" | "BAD_ADDRESSING" | "BAD_ENCRYPTION",
): T | undefined {
  if (given === undefined) return undefined;
  const found = allowed.find((one) => one.toLowerCase() === given.toLowerCase());
  if (found === undefined) throw new BucketError(code, { given });
  return found;
}
