/** File names of the operator's settings. They have their own module, so that threads do not load the schemas. */

export const SETTINGS_FILE = "settings.json";

/** In the data folder. Each seed list is named by its SHA-256. */
export const SEED_LISTS_FOLDER = "seed-lists";
