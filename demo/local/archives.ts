/** The three fictitious archives of `npm start`. */
import type { COLLECTIONS } from "../samples/sites.mjs";

export interface ArchivePlan {
  /** Of its data folder. */
  readonly name: string;
  readonly title: string;
  readonly accentColor: string;
  readonly collection: keyof typeof COLLECTIONS;
  /** That the group keeps of it, including its own. */
  readonly copies: number;
  /** From the first port of all archives. */
  readonly webPortOffset: number;
  readonly peerPortOffset: number;
}

export const LIBRARY: ArchivePlan = {
  name: "library",
  title: "Ferndale Library",
  accentColor: "#1d5c4d",
  collection: "town",
  copies: 3,
  webPortOffset: 0,
  peerPortOffset: 4,
};
export const UNIVERSITY: ArchivePlan = {
  name: "university",
  title: "Alder University",
  accentColor: "#1f4e79",
  collection: "nature",
  copies: 2,
  webPortOffset: 1,
  peerPortOffset: 5,
};
export const MUSEUM: ArchivePlan = {
  name: "museum",
  title: "Valley Museum",
  accentColor: "#7a3e2b",
  collection: "history",
  copies: 2,
  webPortOffset: 2,
  peerPortOffset: 6,
};

export const GROUP = "ferndale";

/** Has hits in each collection. */
export const QUERY = "bridge";
