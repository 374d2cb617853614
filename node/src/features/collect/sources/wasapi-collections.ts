/** The collections of an account at a WASAPI service. The service has no list of them, so they are taken from its files. */
import type { Allowance } from "../../../contract/settings/allowances.ts";
import { OperationError } from "../../../operations/errors.ts";
import { checkAllowed, checkAllowedHost, failureText } from "./allowed-locations.ts";
import { listedFiles, type WasapiConfig } from "./wasapi-list.ts";
import { wasapiDownloads } from "./wasapi-source.ts";

export interface AccountCollection {
  /** Empty for the files that are in no collection. */
  readonly id: string;
  readonly files: number;
  readonly bytes: number;
}

/** The largest that Archive-It allows. */
const PAGE_SIZE = "2000";
const MAX_COLLECTIONS = 10_000;
const MAX_ID_CHARS = 253;

/** @throws {OperationError} `REFUSED`, with the cause */
export async function accountCollections(
  from: WasapiConfig,
  allowance: Allowance,
  signal: AbortSignal,
): Promise<AccountCollection[]> {
  try {
    checkAllowed(from, allowance);
    await checkAllowedHost(from);
    return await count(from, allowance, signal);
  } catch (cause) {
    throw new OperationError(
      "REFUSED",
      { message: `the account cannot be read: ${failureText(cause, true)}` },
      { cause },
    );
  }
}

async function count(from: WasapiConfig, allowance: Allowance, signal: AbortSignal): Promise<AccountCollection[]> {
  await using downloads = wasapiDownloads(from, allowance);
  const url = new URL(from.wasapi);
  url.searchParams.set("page_size", PAGE_SIZE);
  const found = new Map<string, AccountCollection>();
  for await (const { collection, size } of listedFiles({ ...from, wasapi: url.href }, downloads, signal)) {
    const id = typeof collection === "number" || typeof collection === "string" ? String(collection) : "";
    const { files = 0, bytes = 0 } = found.get(id) ?? {};
    found.set(id, { id, files: files + 1, bytes: bytes + (Number.isSafeInteger(size) ? Number(size) : 0) });
    if (found.size > MAX_COLLECTIONS) throw new Error(`it has more than ${MAX_COLLECTIONS} collections`);
    if (id.length > MAX_ID_CHARS) throw new Error(`the id of a collection has more than ${MAX_ID_CHARS} characters`);
  }
  return [...found.values()].sort((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));
}
