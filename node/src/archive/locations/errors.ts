/** Why a source cannot be read. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const SourceError = errorKind("SourceError", {
  REFUSED: ({
    url,
    status,
    said,
    isWithheld,
  }: {
    url: string;
    status: number;
    said?: string | undefined;
    isWithheld?: boolean;
  }) =>
    `${url} responded with status ${status}${said ? ` ("${said}")` : ""}: ${isWithheld ? "the credentials are sent only over HTTPS, and only to the domain of the source" : "check the URL and the credentials"}`,
  BAD_LIST: ({ url, reason }: { url: string; reason: string }) =>
    `${url} did not return a file list (${reason}): check that it is the service's webdata endpoint`,
  EMPTY_LIST: ({ url, hasCredentials }: { url: string; hasCredentials: boolean }) =>
    `${url} lists no files, which is also how Archive-It answers without a login: ${hasCredentials ? "check the credentials, which are sent only over HTTPS" : "add credentials"}`,
  NOT_AS_LISTED: (details: { filename: string; what: string; listed: string; actual: string }) =>
    `${details.filename} was not stored: its ${details.what} is ${details.actual}, but the service lists ${details.listed}; if that persists, tell the service`,
  NOT_FOR_HOST: ({ host }: { host: string }) =>
    `the credentials are not for ${host}: set their key "host" to that host name`,
  NOT_ALLOWED: ({ reason }: { reason: string }) => `not allowed for sources that are created in the browser: ${reason}`,
  NO_RANGES: ({ url, reason }: { url: string; reason: string }) =>
    `${url} cannot be read in place, because ${reason}: use a source without inPlace`,
  UNREACHABLE: ({ location, reason }: { location: string; reason: string; isSilent?: true }) =>
    `${location} cannot be read (${reason}): check that it is mounted or online`,
  QUERY_MISSING: ({ url }: { url: string }) =>
    `the saved query of ${url} is not available: edit the source, and enter the whole URL again`,
  TOO_MANY_REDIRECTS: ({ url }: { url: string }) => `${url} redirects too often: use the final URL of the file`,
});
export type SourceError = typeof SourceError.prototype;

/** The reason of `UNREACHABLE` for a location that hangs. */
export const NOT_RESPONDING = "its server does not respond";

export function isNotResponding(error: unknown): boolean {
  return error instanceof SourceError && error.code === "UNREACHABLE" && error.details.isSilent === true;
}
