/** Where every host of the archive serves the files of Ruffle, which plays Flash movies. */
export const FLASH_PLAYER_PATH = "/.archivestream/ruffle/";
