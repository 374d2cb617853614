/**
 * The entry of the kind `allowInBrowser`: which folders, credentials and internal hosts the sources and notifications of
 * users may use. Administrators of the archive are not necessarily those of its machine.
 */
import Type, { type Static } from "typebox";
import type { EntryKind } from "./entry-kind.ts";
import { PATH } from "./fields.ts";

const paths = (description: string) =>
  Type.Optional(Type.Array(Type.String({ ...PATH, pattern: "^/" }), { maxItems: 64, description, "x-absent": "none" }));

export const AllowanceSchema = Type.Object(
  {
    folders: paths("Folders that sources may read, with their subfolders. Absolute paths."),
    credentials: paths(
      "Folders with credentials that sources may use. Each needs a file `host` with the host name of their service.",
    ),
    hosts: Type.Optional(
      Type.Array(Type.String({ pattern: "^([-a-z0-9._]+|\\[[0-9a-f:]+\\]):[1-9][0-9]{0,4}$", maxLength: 260 }), {
        maxItems: 64,
        description:
          "`host:port` of servers that may have an internal address or an unusual port, in lower case: `minio.internal:9000`.",
        "x-absent": "only public addresses",
      }),
    ),
  },
  {
    description:
      "What sources and notifications that administrators create in the browser, by command or through the API may use.",
    "x-absent": "no folders, no credentials, and only public addresses",
  },
);
export type Allowance = Static<typeof AllowanceSchema>;

export const ALLOWANCES: EntryKind<Allowance> = {
  schema: AllowanceSchema,
  editKind: "allowance",
  keyOf: () => "default",
  // The mistake may be in an attempt to withdraw something.
  fallback: () => undefined,
};

/** Only those who configure the process can allow anything. */
export function allowanceOf(entries: readonly { readonly owner: string; readonly value: Allowance }[]): Allowance {
  return entries.find(({ owner }) => owner === "file" || owner === "operator")?.value ?? {};
}

/** @param site - `host:port`, an IPv6 address without brackets */
export function allowsSite({ hosts = [] }: Allowance, site: string): boolean {
  return hosts.some((host) => host.replace(/[[\]]/g, "") === site);
}
