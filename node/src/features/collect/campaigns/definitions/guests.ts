/** Lets the participants of a campaign connect to each other, although each trusts only its owner. */

import { isDeepStrictEqual } from "node:util";
import { background, type Timer } from "../../../../platform/scheduling/background.ts";
import type { HeldCampaigns } from "./held-campaigns.ts";

type Addresses = ReadonlyMap<string, readonly string[]>;

/** An archive that leaves tells the others. */
const LINGER_MS = 30_000;

/**
 * @param admit - gets all guests whenever they change
 * @returns a function that ends it
 */
export function followGuests(
  campaigns: Pick<HeldCampaigns, "all" | "onChange">,
  current: (nodeId: string) => string,
  admit: (guests: Addresses) => void,
): () => void {
  let admitted: Addresses = new Map();
  let timer: Timer | undefined;
  const named = (): Addresses =>
    new Map(
      campaigns
        .all()
        .filter(({ role, ended }) => role === "participant" && ended === undefined)
        .flatMap(({ definition }) => definition.invited.map((one) => [current(one.node_id), one.addresses] as const)),
    );
  const use = (guests: Addresses): void => {
    if (isDeepStrictEqual(guests, admitted)) return;
    admitted = guests;
    admit(guests);
  };
  const follow = (): void => {
    const present = named();
    use(new Map([...admitted, ...present]));
    if (admitted.size === present.size) return;
    timer ??= background.after(
      LINGER_MS,
      () => {
        timer = undefined;
        use(named());
      },
      { ref: false },
    );
  };
  const unsubscribe = campaigns.onChange(follow);
  follow();
  return () => {
    unsubscribe();
    timer?.cancel();
  };
}
