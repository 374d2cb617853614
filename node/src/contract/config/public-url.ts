/** The address at which readers open the archive. It may have a path prefix. Pure. */

import { ALL_ARCHIVES } from "../collections/replay-path.ts";
import type { NodeConfig } from "./config-schema.ts";

/** Needs no escaping in a page, a header or a cookie. */
const PREFIX = /^(?:\/[\w-][\w.~-]*)*\/?$/;
/** Peers, probes and read replicas request these paths without the prefix. */
const RESERVED = ["api", "healthz", "readyz", ALL_ARCHIVES];

export function publicUrlProblem({
  publicUrl,
}: Pick<NodeConfig, "publicUrl">): { readonly path: string; readonly problem: string } | undefined {
  const problem = publicUrl === undefined ? undefined : addressProblem(publicUrl);
  return problem === undefined ? undefined : { path: "/publicUrl", problem };
}

/** @returns the path without a final slash, such as `/wayback`; empty if there is none */
export function pathPrefixOf(publicUrl: string | undefined): string {
  return URL.parse(publicUrl ?? "")?.pathname.replace(/\/$/, "") ?? "";
}

function addressProblem(text: string): string | undefined {
  const url = /^https?:\/\/[^\s*]+$/i.test(text) ? URL.parse(text) : null;
  if (url === null) return "write a URL such as https://archive.example.org";
  if (url.href !== url.origin + url.pathname) return "leave out the user, the query and the fragment";
  if (!PREFIX.test(url.pathname)) return "the path can have only letters, digits and -._~ between single slashes";
  const [, first = ""] = url.pathname.split("/");
  return RESERVED.includes(first) ? `the archive itself uses the path /${first}: choose another prefix` : undefined;
}
