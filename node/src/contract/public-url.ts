/** Checks the address at which readers open the archive. Pure. */
import type { NodeConfig } from "./config-schema.ts";

/** @returns `undefined` if it is absent or an origin, with or without a final slash */
export function publicUrlProblem({
  publicUrl,
}: Pick<NodeConfig, "publicUrl">): { readonly path: string; readonly problem: string } | undefined {
  const problem = publicUrl === undefined ? undefined : originProblem(publicUrl);
  return problem === undefined ? undefined : { path: "/publicUrl", problem };
}

function originProblem(text: string): string | undefined {
  const url = /^https?:\/\/[^\s*]+$/i.test(text) ? URL.parse(text) : null;
  if (url === null) return "write a URL such as https://archive.example.org";
  if (url.pathname !== "/") return "a path prefix is not supported: give the archive a host name of its own";
  return url.href === `${url.origin}/` ? undefined : "leave out the user, the query and the fragment";
}
