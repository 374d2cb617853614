/** The operation that lists the settings of users, from which `kubectl archive export` writes manifests. */

import { isDeepStrictEqual } from "node:util";
import Type from "typebox";
import type { CrawlSettings } from "../../../collect/crawl/crawl-service.ts";
import { type UserSetting, UserSettingSchema } from "../../../contract/admin/user-settings.ts";
import { rulesOf } from "../../../contract/collections/collection-rules.ts";
import { SETTING_KINDS, type SettingKind, type SettingValue } from "../../../contract/settings/kinds.ts";
import { EVERY_ACCOUNT, isForProvider } from "../../../contract/settings/roles.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { hasQuery } from "../../collect/sources/saved-queries.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

export const USER_SETTING_OPERATIONS = {
  "settings-list": operation.readOnly({
    summary: "The settings that users own, without secrets",
    description: "An entry that the configuration file or Kubernetes overrides is not listed.",
    output: Type.Array(UserSettingSchema),
    run: async (needs): Promise<readonly UserSetting[]> => [
      ...(await Promise.all(SETTING_KINDS.flatMap((kind) => entriesOf(needs, kind)))),
      ...invalidEntries(needs),
      ...ofCollections(needs),
      ...ofPeers(needs),
    ],
  }),
};

type Shown<K extends SettingKind> = Pick<UserSetting<K>, "value" | "state">;
type Show<K extends SettingKind> = (value: SettingValue<K>, needs: FeatureNeeds) => Shown<K> | Promise<Shown<K>>;

const asStored = <V>(value: V) => ({ value });
const ineffective = () => ({ state: "ineffective" }) as const;
const ifAllowed = <V>(value: V, { federation }: FeatureNeeds) =>
  federation.settings.allowsUserEntries ? { value } : ineffective();

/** Each kind has to say whether its entries can hold secrets. */
const SHOW: { readonly [K in SettingKind]: Show<K> } = {
  collections: (applying, { collectionList: collections }) => {
    // Nobody has set these members, or the collection's group has added to them.
    const { enforcers: _a, placement: _b, publicNames: _c, custodians: _d, copies: _e, ...rest } = applying;
    const { copyReaders: _f, ...entry } = rest;
    const value = { ...entry, ...collections.namedCustody(applying) };
    if (collections.isReservedForHandover(value.name) || collections.stateOf(value.name).handover?.giving !== undefined)
      return { value, state: "changing" };
    const isAsWritten = isDeepStrictEqual(rulesOf(applying), rulesOf(collections.asWritten(applying)));
    return isAsWritten ? { value } : { value, state: "tightened" };
  },
  sites: asStored,
  siteCare: (value) => (value.steps === undefined ? { value } : { state: "secret" }),
  crawls: async (value: CrawlSettings, { crawls }) => {
    const secrets = [value.credentials, value.credentialsSecret, value.proxy?.username, value.headers, value.steps];
    if (secrets.some((one) => one !== undefined)) return { state: "secret" };
    return (await crawls.status(value.name))?.isPaused === true ? { value, state: "paused" } : { value };
  },
  sources: (value) => (hasQuery(value) ? { state: "secret" } : { value }),
  peers: ifAllowed,
  otherArchives: ifAllowed,
  policies: ifAllowed,
  mirrors: ifAllowed,
  groups: (value, needs) => {
    const state = needs.groups.view(value.name)?.state ?? "Member";
    return state === "Member" ? ifAllowed(value, needs) : { value, state: "changing" };
  },
  participations: ({ headers: _headers, proxy: _proxy, ...value }) => ({ value }),
  notifications: ({ name, webhookFormat, email }) => {
    const { server: _server, passwordSecret: _password, ...recipients } = email ?? { from: "", to: [] };
    return { value: { name, ...(webhookFormat && { webhookFormat }), ...(email && { email: recipients }) } };
  },
  watches: asStored,
  roles: (value, { openId }) =>
    isForProvider(value, openId?.issuer) && value.group !== EVERY_ACCOUNT
      ? { value: { ...value, group: value.group ?? EVERY_ACCOUNT } }
      : ineffective(),
  allowInBrowser: ineffective,
  relay: asStored,
  appearance: asStored,
  translations: asStored,
};

function entriesOf<K extends SettingKind>(needs: FeatureNeeds, kind: K): readonly Promise<UserSetting>[] {
  const { settings, federation } = needs;
  const isPeer = (key: string) =>
    !federation.settings.allowsUserEntries || federation.settings.peers.some((peer) => peer.key === key);
  // The notes on the sites of a mirror come from its owner.
  const isOfMirror = (key: string) => settings.get("collections", key.replace(/\/.*/, ""))?.value.mirror !== undefined;
  return settings
    .entries(kind)
    .filter(({ owner }) => owner === "user")
    .filter(({ key }) => (kind !== "peers" || isPeer(key)) && (kind !== "sites" || !isOfMirror(key)))
    .map(async ({ key, value }) => ({ kind, key, ...(await SHOW[kind](value, needs)) }) as UserSetting);
}

function invalidEntries({ settings }: FeatureNeeds): readonly UserSetting[] {
  return settings
    .problems()
    .flatMap(({ kind, key, owner }) => (owner === "user" ? { kind, key, state: "invalid" } : []));
}

function ofCollections({ collectionList: collections }: FeatureNeeds): readonly UserSetting[] {
  return collections.own().flatMap(({ name: key, description: declared = {} }): readonly UserSetting[] => {
    const value = collections.descriptionOf(key);
    const { isFeatured: featured, isSilent: silent, ...texts } = value;
    const isDeclared = Object.entries({ ...texts, featured, silent }).every(
      ([field, one]) => (one || "") === (declared[field as keyof typeof declared] || ""),
    );
    return [
      ...(isDeclared ? [] : [{ kind: "descriptions", key, value } as const]),
      ...(collections.images.hashOf(key) === undefined ? [] : [{ kind: "images", key, value: true } as const]),
    ];
  });
}

function ofPeers({ peerMarks, federation: { settings } }: FeatureNeeds): readonly UserSetting[] {
  const named = settings.peers.flatMap(({ key }): UserSetting | [] => {
    const value = peerMarks.nameOf(key);
    return value === undefined ? [] : { kind: "peerNames", key, value };
  });
  const own = Object.entries({ name: settings.ownName, region: settings.region }).flatMap(
    ([key, { owner, value }]): UserSetting | [] => (owner === "user" && value ? { kind: "self", key, value } : []),
  );
  return [...peerMarks.blocked.map((key) => ({ kind: "blocks", key, value: true }) as const), ...named, ...own];
}
