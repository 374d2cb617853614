/**
 * A level is what one of `npm test`, `test:system` and `test:full` runs. The tags `system` and `full` decide, on a test or on a
 * whole file. No dependencies.
 */

/**
 * @typedef {object} Level
 * @property {"standard" | "system" | "full"} name
 * @property {string} command
 * @property {string | undefined} tags the filter for Vitest
 * @property {string[][]} lanes run side by side; each lists its projects in order
 * @property {string[]} last projects that run after all lanes, with the cores to themselves
 */

/**
 * The tests of Kubernetes mostly wait while those of the node compute, so they run side by side. Some full-size tests measure speeds,
 * so they have one lane. On busy cores, replicas lag behind and refuse readers, which fails the drain.
 *
 * @type {Record<Level["name"], Level>}
 */
export const LEVELS = {
  standard: {
    name: "standard",
    command: "npm test",
    tags: process.platform === "linux" ? "!system && !full" : "!system && !full && !linux",
    lanes: [
      ["node", "simulation"],
      ["integration", "unit"],
    ],
    last: [],
  },
  system: {
    name: "system",
    command: "npm run test:system",
    tags: "system && !full",
    lanes: [
      ["simulation", "node"],
      ["unit", "integration", "e2e"],
    ],
    last: ["machines"],
  },
  full: {
    name: "full",
    command: "npm run test:full",
    tags: undefined,
    lanes: [["unit", "simulation", "node", "integration", "e2e"]],
    last: ["machines"],
  },
};

/**
 * @param {Level} level
 * @returns {string[]}
 */
export const projectsOf = ({ lanes, last }) => [...lanes.flat(), ...last];

/**
 * @param {string} source of a test file
 * @returns {string[]} the tags of the whole file
 */
export const moduleTags = (source) =>
  [...source.matchAll(/(?:\/\/|\*)\s*@module-tag\s+([\w-]+)/g)].map(([, tag]) => tag);

/**
 * @param {string[]} tags of a test
 * @returns {Level["name"]} the smallest level that has it
 */
export function levelOf(tags) {
  if (tags.includes("full")) return "full";
  return tags.includes("system") ? "system" : "standard";
}

/**
 * Vitest would load every file to find its tags. That takes time, and loading a system test may need its tools.
 *
 * @param {string} source of a test file
 * @param {Level["name"]} level
 * @returns {boolean}
 */
export function mayHaveTests(source, level) {
  const ofFile = levelOf(moduleTags(source));
  if (level === "full" || level === ofFile) return true;
  return level === "system" && ofFile === "standard" && /\btags\b.*"system"/.test(source);
}
