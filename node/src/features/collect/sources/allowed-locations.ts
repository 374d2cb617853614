/** Restricts the sources of users to what the configuration allows. */

import { SourceError } from "../../../archive/locations/errors.ts";
import { callFolder } from "../../../archive/locations/folders/folder-access.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { type Allowance, allowsSite } from "../../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { siteOf } from "../../../platform/outgoing/web-client.ts";
import { checkCredentialsHost } from "./credentials.ts";
import { isInside } from "./folder-source.ts";

type Location = SourceConfig["from"];

/** Anything else, such as an ARN, could make a client choose another host. */
const PLAIN_BUCKET_NAME = /^[A-Za-z0-9][\w.-]*$/;

/**
 * What the entry alone shows. Symbolic links, the host of the credentials and addresses are checked at each use.
 *
 * @throws {SourceError} `NOT_ALLOWED`
 */
export function checkAllowed(from: Location, allowance: Allowance, isInPlace = false): void {
  // Threads that read in place get the location unencrypted.
  if (isInPlace && !("folder" in from) && JSON.stringify(from).includes("?"))
    throw new SourceError("NOT_ALLOWED", { reason: "a URL with a query, if the files stay in place" });
  const reason = "folder" in from ? folderRefusal(from.folder, allowance) : serviceRefusal(from, allowance);
  if (reason !== undefined) throw new SourceError("NOT_ALLOWED", { reason });
}

function folderRefusal(folder: string, { folders = [] }: Allowance): string | undefined {
  const isPlain = folder.startsWith("/") && !folder.split("/").includes("..") && !folder.includes("\0");
  if (isPlain && folders.some((allowed) => isInside(allowed, folder))) return undefined;
  return `the folder ${folder} is not in one of allowInBrowser.folders`;
}

function serviceRefusal(from: Location, allowance: Allowance): string | undefined {
  if ("bucket" in from && !PLAIN_BUCKET_NAME.test(from.bucket))
    return "a bucket name has only letters, digits, dots, hyphens and underscores";
  const login = loginOf(from);
  if (login === undefined) return undefined;
  if (allowance.credentials?.includes(login.folder) !== true)
    return `the credentials ${login.folder} are not in allowInBrowser.credentials`;
  const isProtected = login.service.protocol === "https:" || allowsSite(allowance, siteOf(login.service));
  return isProtected ? undefined : "credentials need HTTPS, or a server in allowInBrowser.hosts";
}

/** @throws {SourceError} `NOT_FOR_HOST` */
export async function checkAllowedHost(from: Location): Promise<void> {
  const login = loginOf(from);
  if (login !== undefined) await checkCredentialsHost(login.folder, login.service);
}

/**
 * @returns the path without symbolic links
 * @throws {SourceError} `NOT_ALLOWED` if one leads out of the allowed folders
 */
export async function allowedRealPath(folder: string, { folders = [] }: Allowance): Promise<string> {
  const realPath = (path: string) => callFolder("realPath", { root: path, path });
  const real = await realPath(folder);
  // Its own root comes first, because the others may be on a file server that hangs.
  for (const root of new Set([...folders.filter((allowed) => isInside(allowed, folder)), ...folders])) {
    const realRoot = await realPath(root).catch(() => undefined);
    if (realRoot !== undefined && isInside(realRoot, real)) return real;
  }
  throw new SourceError("NOT_ALLOWED", { reason: `a symbolic link in ${folder} leads out of allowInBrowser.folders` });
}

function loginOf(from: Location): { readonly folder: string; readonly service: URL } | undefined {
  if ("folder" in from || "urls" in from || from.credentials === undefined) return undefined;
  if ("wasapi" in from) return { folder: from.credentials, service: new URL(from.wasapi) };
  return { folder: from.credentials, service: new URL("s3" in from ? from.s3 : from.azure) };
}

/** For a restricted source, it names the setting that would allow an address. */
export function failureText(error: unknown, isRestricted: boolean): string {
  if (isRestricted && error instanceof PeerError && error.code === "ADDRESS_FORBIDDEN")
    return `${error.details.endpoint} is not in allowInBrowser.hosts, and ${error.details.reason}`;
  return messageOf(error);
}
