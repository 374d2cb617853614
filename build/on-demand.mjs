/**
 * Keeps packages that are loaded by a late call of `require` in files of their own. The bundler would import them with the
 * module that has the call, so that each start reads them.
 */
const STUB = "\0on-demand-stub:";
const ENTRY = "\0on-demand:";

/** @param {readonly string[]} packages names, as regular expressions */
export function loadOnDemand(packages) {
  return {
    name: "on-demand",
    resolveId: {
      filter: { id: new RegExp(`^(?:${[`${ENTRY}.*`, ...packages].join("|")})$`) },
      handler(id, importer, { kind }) {
        if (id.startsWith(ENTRY)) return id;
        return kind !== "require-call" || importer?.startsWith(ENTRY) ? null : STUB + id;
      },
    },
    load: {
      filter: { id: new RegExp(`^(?:${STUB}|${ENTRY})`) },
      handler(id) {
        if (id.startsWith(ENTRY)) return exporting(`require(${JSON.stringify(id.slice(ENTRY.length))})`);
        const name = id.slice(STUB.length);
        const file = this.emitFile({ type: "chunk", id: ENTRY + name, name: name.split("/").at(-1) });
        const path = `process.getBuiltinModule("node:url").fileURLToPath(import.meta.ROLLUP_FILE_URL_${file})`;
        return exporting(`process.getBuiltinModule("node:module").createRequire(import.meta.url)(${path})`);
      },
    },
  };
}

/** A module for which `require` returns the value of an expression. */
function exporting(expression) {
  return `const value = ${expression}; export { value as "module.exports" };`;
}
