/** Refuses an older Node. `main.ts` imports this first, because other modules may fail there while they load. */

const MINIMUM_NODE = 26;
const USAGE = 2;

if (Number.parseInt(process.versions.node, 10) < MINIMUM_NODE) {
  process.stderr.write(`kubectl archive needs Node ${MINIMUM_NODE} or newer, and this is ${process.version}.\n`);
  process.exit(USAGE);
}
