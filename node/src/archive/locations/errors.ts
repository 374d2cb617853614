/** Why a source cannot be read. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

export interface SourceErrorDetails {
  readonly REFUSED: { readonly url: string; readonly status: number };
  readonly BAD_LIST: { readonly url: string; readonly reason: string };
  readonly NOT_FOR_HOST: { readonly host: string };
  readonly NOT_ALLOWED: { readonly reason: string };
  readonly NO_RANGES: { readonly url: string; readonly reason: string };
  readonly UNREACHABLE: { readonly location: string; readonly reason: string };
  readonly QUERY_MISSING: { readonly url: string };
  readonly TOO_MANY_REDIRECTS: { readonly url: string };
}
export type SourceErrorCode = keyof SourceErrorDetails;

const MESSAGES: { readonly [C in SourceErrorCode]: (details: SourceErrorDetails[C]) => string } = {
  REFUSED: ({ url, status }) => `${url} responded with status ${status}: check the URL and the credentials`,
  BAD_LIST: ({ url, reason }) =>
    `${url} did not return a file list (${reason}): check that it is the service's webdata endpoint`,
  NOT_FOR_HOST: ({ host }) => `the credentials are not for ${host}: set their key "host" to that host name`,
  NOT_ALLOWED: ({ reason }) => `not allowed for sources that are created in the browser: ${reason}`,
  NO_RANGES: ({ url, reason }) => `${url} cannot be read in place, because ${reason}: use a source without inPlace`,
  UNREACHABLE: ({ location, reason }) => `${location} cannot be read (${reason}): check that it is mounted or online`,
  QUERY_MISSING: ({ url }) =>
    `the saved query of ${url} is not available: edit the source, and enter the whole URL again`,
  TOO_MANY_REDIRECTS: ({ url }) => `${url} redirects too often: use the final URL of the file`,
};

export const SourceError = errorKind<SourceErrorDetails>("SourceError", MESSAGES);
export type SourceError<C extends SourceErrorCode = SourceErrorCode> = CodedErrorOf<SourceErrorDetails, C>;

/** The reason of `UNREACHABLE` for a location that hangs. */
export const NOT_RESPONDING = "its server does not respond";

export function isNotResponding(error: unknown): boolean {
  return error instanceof SourceError && error.code === "UNREACHABLE" && error.details.reason === NOT_RESPONDING;
}
