/** The kinds of entries of the settings model. To add one, add a file to this folder and list it here. */

import { ALLOWANCES } from "./allowances.ts";
import { APPEARANCE } from "./appearance.ts";
import { COLLECTIONS } from "./collections.ts";
import { CRAWLS } from "./crawls.ts";
import type { EntryKind } from "./entry-kind.ts";
import { GROUPS } from "./groups.ts";
import { MIRRORS } from "./mirrors.ts";
import { NOTIFICATIONS } from "./notifications.ts";
import { OTHER_ARCHIVES } from "./other-archives.ts";
import { PARTICIPATIONS } from "./participations.ts";
import { PEERS } from "./peers.ts";
import { POLICIES } from "./policies.ts";
import { RELAY } from "./relay.ts";
import { ROLES } from "./roles.ts";
import { SITE_CARE } from "./site-care.ts";
import { SITES } from "./sites.ts";
import { SOURCES } from "./sources.ts";
import { TRANSLATIONS } from "./translations.ts";
import { WATCHES } from "./watches.ts";

const KINDS = {
  collections: COLLECTIONS,
  sites: SITES,
  siteCare: SITE_CARE,
  crawls: CRAWLS,
  sources: SOURCES,
  peers: PEERS,
  otherArchives: OTHER_ARCHIVES,
  policies: POLICIES,
  mirrors: MIRRORS,
  groups: GROUPS,
  participations: PARTICIPATIONS,
  notifications: NOTIFICATIONS,
  watches: WATCHES,
  roles: ROLES,
  allowInBrowser: ALLOWANCES,
  relay: RELAY,
  appearance: APPEARANCE,
  translations: TRANSLATIONS,
};

export type SettingKind = keyof typeof KINDS;
type SettingValues = { readonly [K in SettingKind]: (typeof KINDS)[K] extends EntryKind<infer V> ? V : never };
export type SettingValue<K extends SettingKind> = SettingValues[K];

export const ENTRY_KINDS: { readonly [K in SettingKind]: EntryKind<SettingValue<K>> } = KINDS;
export const SETTING_KINDS = Object.keys(KINDS) as readonly SettingKind[];

/** Only its owner can change an entry. If two have an entry with the same key, the first in this list applies. */
export const SETTING_OWNERS = ["operator", "file", "peer", "user", "group"] as const;
export type SettingOwner = (typeof SETTING_OWNERS)[number];

/** The entries of one owner, not validated yet. */
export type WrittenEntries = { readonly [K in SettingKind]?: readonly unknown[] | undefined };
