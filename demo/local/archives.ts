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
  /** Both ports are preferences. */
  readonly webPort: number;
  readonly peerPort: number;
}

export const LIBRARY: ArchivePlan = {
  name: "library",
  title: "Ferndale Library",
  accentColor: "#1d5c4d",
  collection: "town",
  copies: 3,
  webPort: 8481,
  peerPort: 8485,
};
export const UNIVERSITY: ArchivePlan = {
  name: "university",
  title: "Alder University",
  accentColor: "#1f4e79",
  collection: "nature",
  copies: 2,
  webPort: 8482,
  peerPort: 8486,
};
export const MUSEUM: ArchivePlan = {
  name: "museum",
  title: "Valley Museum",
  accentColor: "#7a3e2b",
  collection: "history",
  copies: 2,
  webPort: 8483,
  peerPort: 8487,
};

export const GROUP = "ferndale";

/** Has hits in each collection. */
export const QUERY = "bridge";
