/** What the administrators of the three archives of `restricted-networks.ts` do, wherever the library runs. */
import { expect } from "vitest";
import { AdministratorInBrowser } from "../clients/administrator-in-browser.ts";
import { sampleFile } from "../clients/uploads.ts";
import { LIBRARY_HOST, LIBRARY_URL, type RestrictedNetworks } from "../networks/restricted-networks.ts";

const NAMES = ["library", "museum", "school"] as const;
type Name = (typeof NAMES)[number];
export type Administrators = Readonly<Record<Name, AdministratorInBrowser>>;

/** Each archive with each of the other two. */
const PAIRS = NAMES.flatMap((name) => NAMES.filter((other) => other !== name).map((other) => [name, other] as const));
const FILES = {
  library: sampleFile({ name: "library", pages: 2 }),
  museum: sampleFile({ name: "museum", pages: 2 }),
  school: sampleFile({ name: "school", pages: 2 }),
};

/** Logs in at each archive, and uploads a file to a collection with the archive's name. */
export async function fillArchives(networks: RestrictedNetworks, libraryToken: string): Promise<Administrators> {
  const { browser, museum, school } = networks;
  const at = {
    library: await AdministratorInBrowser.logIn(browser, { webUrl: LIBRARY_URL, token: libraryToken }),
    museum: await AdministratorInBrowser.logIn(browser, museum),
    school: await AdministratorInBrowser.logIn(browser, school),
  };
  for (const name of NAMES) {
    await at[name].createCollection(name);
    await at[name].upload(name, FILES[name]);
  }
  return at;
}

/** @param invite - creates an invitation of the library, which must relay */
export async function connectArchives(at: Administrators, invite: (name: Name) => Promise<string>): Promise<void> {
  for (const name of ["museum", "school"] as const) await at[name].accept(await invite(name), "library");
  for (const name of ["museum", "school"] as const) await at[name].untilConnected("library");
  await at.school.accept(await at.museum.invite("school"), "museum");
  for (const [name, other] of PAIRS) await at[name].untilConnected(other);
}

/** Searches first, while only the other archive has the file. */
export async function searchAndCopy(at: Administrators, { proxy }: RestrictedNetworks): Promise<void> {
  for (const [name, other] of PAIRS) await at[name].untilFound(FILES[other]);
  for (const [name, other] of PAIRS) await at[name].copyFrom(other);
  for (const [name, other] of PAIRS) await at[name].untilHeld(other, FILES[other]);
  expect(await at.museum.peerEntry("library")).toContain("Route: tunnel");
  expect(await at.library.peerEntry("museum")).toContain("Route: reverse");
  expect(await at.school.peerEntry("museum")).toContain("Route: relay");
  expect(await proxy.requests()).toContain(`CONNECT ${LIBRARY_HOST}:443`);
}
