/** Loads the bundler, or says which Node it needs. An npm on an older Node also omits its native part, without an error. */

const REMEDY = `The bundler does not load. It needs Node 20.19, or 22.12 and newer, both now and during "npm install".
Use such a Node. In a clone, this repeats the installation with the project's own:
PATH="$PWD/node_modules/.bin:$PATH" npm install --no-save`;

export const { rolldown } = await import("rolldown").catch((/** @type {unknown} */ cause) => {
  throw new Error(REMEDY, { cause });
});
