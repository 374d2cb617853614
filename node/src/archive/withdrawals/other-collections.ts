/** A withdrawal applies to one collection. Finds the others that still have the page or the file. */

import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { keysBeginning } from "../catalog/key-ranges.ts";
import { ruleSetOf } from "../catalog/rule-set.ts";
import { trackingPositions } from "../catalog/tracked-keys.ts";
import { type Hiding, hiddenCaptures } from "./hidden-captures.ts";
import { showsAny } from "./hidden-preview.ts";

export type Candidate = Pick<CollectionConfig, "name" | "exclude" | "visibilityRules">;

/** Both return the names of those candidates, other than `collection`, in their order. */
export interface OtherCollections {
  /** Captures under an embargo count, because they are shown later. */
  readonly showing: (
    collection: string,
    page: AddressInTime,
    among: readonly Candidate[],
    signal: AbortSignal,
  ) => Promise<string[]>;
  readonly holding: (
    collection: string,
    hash: string,
    among: readonly Candidate[],
    signal: AbortSignal,
  ) => Promise<string[]>;
}

export interface OtherCollectionsDeps {
  readonly captures: Pick<CaptureIndex, "scan" | "read">;
  readonly withdrawnIn: (collection: string) => readonly Hiding[];
  readonly holds: (collection: string, hash: string, signal: AbortSignal) => Promise<boolean>;
}

export function otherCollections({ captures, withdrawnIn, holds }: OtherCollectionsDeps): OtherCollections {
  return {
    showing: async (collection, page, among, signal) => {
      const ranges = hiddenCaptures(page);
      const possible = await captures.read(
        "mayHaveKeys",
        {
          collections: among.map(({ name }) => name),
          ranges: [...ranges, ...[...trackingPositions(ranges)].map(keysBeginning)],
        },
        signal,
      );
      return namesOf(among, possible, collection, ({ name, ...rules }) => {
        const before = [...withdrawnIn(name), ruleSetOf({ ...rules, access: "Public", embargoSeconds: 0 }, new Date())];
        return showsAny(captures, { collection: name, ranges, before }, signal);
      });
    },
    holding: async (collection, hash, among, signal) =>
      namesOf(among, await captures.read("mayHaveFile", hash, signal), collection, ({ name }) =>
        holds(name, hash, signal),
      ),
  };
}

async function namesOf(
  among: readonly Candidate[],
  possible: readonly string[],
  except: string,
  matches: (candidate: Candidate) => Promise<boolean>,
): Promise<string[]> {
  const names: string[] = [];
  for (const candidate of among.filter(({ name }) => possible.includes(name))) {
    if (candidate.name !== except && (await matches(candidate))) names.push(candidate.name);
  }
  return names;
}
