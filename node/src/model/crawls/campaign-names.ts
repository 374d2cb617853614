/** Names the participants of a campaign, and the holders of a site, alike in pages, tables and CSV. Pure. */

import { shortId } from "../../contract/identity/peer-name.ts";
import type { CampaignSite } from "./campaign-view.ts";

interface Named {
  /** By node id. */
  readonly names: Readonly<Record<string, string>>;
}

export const nameIn = ({ names }: Named, nodeId: string): string => names[nodeId] ?? shortId(nodeId);

/** Nobody recognises their own archive by its id. @param name - used unless this archive has a name */
export function withOwnName<T extends Named & { readonly self: string }>(status: T, name: string): T {
  const { self, names } = status;
  return nameIn(status, self) === shortId(self) ? { ...status, names: { ...names, [self]: name } } : status;
}

/** For commands and CSV, which are not translated. */
export const OWN_NAME = "this archive";

/** The files of a refused site hold only the refusal, so they are not copies of it. */
export const holdersOf = ({ state, holders }: CampaignSite): readonly string[] => (state === "refused" ? [] : holders);
