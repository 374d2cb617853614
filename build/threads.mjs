/**
 * Bundles the modules that a program starts by their file names, such as workers, apart from the program. Threads share no loaded
 * code anyway, and each set of entry points with modules in common would split the program into one more file to load.
 */
const PLACEHOLDER = /"thread:(\d+)"/g;

/**
 * @param {(modules: readonly string[]) => Promise<readonly import("rolldown").OutputChunk[]>} write bundles these entry points
 */
export function separateThreads(write) {
  /** Sorted before use, because modules are found in any order. */
  const modules = [];
  let written;
  const output = () => {
    written ??= modules.length === 0 ? Promise.resolve([]) : write(modules.toSorted());
    return written;
  };
  return {
    /** An expression for the file name of a module's bundle. */
    fileOf(module) {
      if (!modules.includes(module)) modules.push(module);
      // The width shows in the source map, which must not depend on the order in which modules are found.
      return `"thread:${String(modules.indexOf(module)).padStart(4, "0")}"`;
    },
    plugin: {
      name: "threads",
      async renderChunk(code) {
        const chunks = await output();
        const nameOf = (index) =>
          chunks.find(({ facadeModuleId }) => facadeModuleId === modules[Number(index)]).fileName;
        return { code: code.replaceAll(PLACEHOLDER, (_, index) => `"./${nameOf(index)}"`), map: null };
      },
    },
    output,
  };
}
