/** Finds the images that a web app manifest names. Pure. */

const MAX_CHARS = 256 * 1024;

type Members = Readonly<Record<string, unknown>>;

const objectsIn = (list: unknown): readonly Members[] =>
  Array.isArray(list) ? list.filter((one): one is Members => typeof one === "object" && one !== null) : [];

/** @returns them as written; none if the text is something else */
export function manifestUrls(json: string): readonly string[] {
  const [manifest = {}] = objectsIn([parsed(json)]);
  const withIcons = [manifest, ...objectsIn(manifest["shortcuts"]), ...objectsIn(manifest["file_handlers"])];
  const images = [...withIcons.flatMap(({ icons }) => objectsIn(icons)), ...objectsIn(manifest["screenshots"])];
  return images.flatMap(({ src }) => (typeof src === "string" ? src : []));
}

function parsed(json: string): unknown {
  try {
    return json.length > MAX_CHARS ? undefined : JSON.parse(json);
  } catch {
    return undefined;
  }
}
