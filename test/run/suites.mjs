/**
 * Divides the system tests into the gate, which continuous integration always runs, and named suites. A file belongs to the one that
 * its `@module-tag` names, or else to the one that lists its nearest folder. Pure. No dependencies.
 */
import { PlainError } from "../../tools/scripts/steps.mjs";
import { mayHaveTests, moduleTags } from "./levels.mjs";

export const GATE = "gate";

/**
 * The gate with `npm test` may take 24 minutes, and each suite 8, on a machine where `npm test` takes 5.
 *
 * @type {Record<string, string[]>}
 */
const FOLDERS = {
  [GATE]: ["charts", "kube-runtime", "operator", "test/integration", "test/e2e", "test/machines"],
  applications: ["test/node/applications"],
  archive: ["node/src/archive", "test/node/archive"],
  buckets: ["test/node/buckets"],
  collect: ["node/src/collect", "test/node/collect", "test/node/campaigns"],
  federation: ["node/src/federation", "test/node/federation", "test/node/copies"],
  groups: ["test/node/groups", "test/node/consortium"],
  losses: ["test/node/losses"],
  mirrors: ["test/node/mirrors"],
  models: ["test/models", "test/fuzz"],
  programs: [
    "node/src/cli",
    "node/src/platform",
    "node/src/start",
    "test/node/start",
    "test/node/operations",
    "test/node/released",
    "test/install",
    "test/docs",
    "test/run",
    "test/testkit",
    "tools",
  ],
  replay: ["node/src/replay", "test/node/replay", "test/interop"],
  search: ["node/src/search", "test/node/search"],
  web: ["node/src/features", "node/src/web", "test/node/web"],
};

/** The gate comes first. */
export const SUITE_NAMES = Object.keys(FOLDERS);

/**
 * @param {string[]} names
 * @throws {PlainError} one of them is unknown
 */
export function checkSuiteNames(names) {
  const unknown = names.find((name) => !SUITE_NAMES.includes(name));
  if (unknown !== undefined)
    throw new PlainError(`There is no suite "${unknown}". Choose from: ${SUITE_NAMES.join(", ")}.`);
}

/**
 * @typedef {object} TestFile
 * @property {string} path from the project's root
 * @property {string} source
 */

/**
 * @param {TestFile} file
 * @returns {boolean}
 */
export const hasSystemTests = ({ source }) => mayHaveTests(source, "system");

/**
 * @param {TestFile} file
 * @param {Record<string, string[]>} folders of each suite
 * @returns {string[]} the suites that claim the file, which must be exactly one
 */
export function suitesOf({ path, source }, folders = FOLDERS) {
  const tagged = moduleTags(source).filter((tag) => Object.hasOwn(folders, tag));
  if (tagged.length > 0) return tagged;
  const above = Object.values(folders)
    .flat()
    .filter((folder) => path.startsWith(`${folder}/`));
  const [nearest] = above.toSorted((a, b) => b.length - a.length);
  return Object.keys(folders).filter((name) => folders[name].includes(nearest));
}

/**
 * @param {TestFile[]} all test files
 * @param {Record<string, string[]>} folders of each suite
 * @returns {string[]}
 */
export function suiteProblems(all, folders = FOLDERS) {
  const files = all.filter(hasSystemTests);
  const isTaggedInVain = (file) =>
    !hasSystemTests(file) && moduleTags(file.source).some((tag) => Object.hasOwn(folders, tag));
  const claims = files.map((file) => ({ path: file.path, names: suitesOf(file, folders) }));
  const ofFile = ({ path, names }) =>
    names.length === 0
      ? `${path} belongs to neither the gate nor a suite.`
      : `${path} belongs to ${names.join(" and ")}.`;
  const isEmpty = (folder) => !files.some(({ path }) => path.startsWith(`${folder}/`));
  const isUnused = (name) => !claims.some(({ names }) => names.includes(name));
  return [
    ...claims.filter(({ names }) => names.length !== 1).map(ofFile),
    ...all.filter(isTaggedInVain).map(({ path }) => `${path} names a suite, but has no test with the tag system.`),
    ...Object.values(folders)
      .flat()
      .filter(isEmpty)
      .map((folder) => `The folder ${folder} has no system test.`),
    ...Object.keys(folders)
      .filter(isUnused)
      .map((name) => `The suite ${name} has no file.`),
  ];
}
