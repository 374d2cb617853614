/** The three fictitious archives of `npm start`. */
import type { COLLECTIONS } from "../samples/sites.mjs";

export interface ArchivePlan {
  /** Of its data folder. */
  readonly name: string;
  readonly title: string;
  readonly accentColor: string;
  readonly collection: keyof typeof COLLECTIONS;
  /** Both ports are preferences. */
  readonly webPort: number;
  readonly peerPort: number;
}

export const LIBRARY: ArchivePlan = {
  name: "library",
  title: "Ferndale Library",
  accentColor: "#1d5c4d",
  collection: "town",
  webPort: 8481,
  peerPort: 8485,
};
export const UNIVERSITY: ArchivePlan = {
  name: "university",
  title: "Alder University",
  accentColor: "#1f4e79",
  collection: "nature",
  webPort: 8482,
  peerPort: 8486,
};
export const MUSEUM: ArchivePlan = {
  name: "museum",
  title: "Valley Museum",
  accentColor: "#7a3e2b",
  collection: "history",
  webPort: 8483,
  peerPort: 8487,
};

/** Has hits in each collection. */
export const QUERY = "bridge";
