/** The files of a drop, also those in folders. */

export interface Dropped {
  files: File[];
  /** The paths of the files in folders, such as `Biology/1 Cells.mp4`. */
  paths: Map<File, string>;
  /** The paths of the files and folders that the browser could not read. */
  unreadable: string[];
}

/** Call it during the event: the browser forgets the list afterwards. */
export function takeDropped(data: DataTransfer | null): () => Promise<Dropped> {
  const items = [...(data?.items ?? [])].filter((item) => item.kind === 'file');
  const found = items.map((item) => item.webkitGetAsEntry?.() ?? item.getAsFile());
  return async () => {
    const dropped: Dropped = { files: [], paths: new Map(), unreadable: [] };
    for (const one of found) {
      if (one instanceof File) dropped.files.push(one);
      else if (one) await collect(one, dropped, '');
    }
    return dropped;
  };
}

/** `folder` is empty, or ends with a slash. */
async function collect(entry: FileSystemEntry, dropped: Dropped, folder: string): Promise<void> {
  if (folder && isHiddenName(entry.name)) return;
  try {
    if (entry.isFile) {
      const file = await readFile(entry as FileSystemFileEntry);
      dropped.files.push(file);
      dropped.paths.set(file, folder + entry.name);
    } else {
      for await (const child of readFolder(entry as FileSystemDirectoryEntry)) await collect(child, dropped, `${folder}${entry.name}/`);
    }
  } catch {
    dropped.unreadable.push(folder + entry.name);
  }
}

function readFile(entry: FileSystemFileEntry): Promise<File> {
  return new Promise((resolve, reject) => entry.file(resolve, reject));
}

async function* readFolder(entry: FileSystemDirectoryEntry): AsyncGenerator<FileSystemEntry> {
  const reader = entry.createReader();
  for (;;) {
    // Each call returns only some of the entries, and none at the end.
    const entries = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (entries.length === 0) return;
    yield* entries;
  }
}

/** Systems and network disks keep their own notes under such names. */
export function isHiddenName(name: string): boolean {
  return /^(\..*|@eaDir|Thumbs\.db|desktop\.ini)$/i.test(name);
}

/** For the file picker. Systems do not know the types of all of these. */
export const VIDEO_TYPES = 'video/*,audio/*,image/gif,.apng,.mkv,.ts,.m2ts,.mts,.avi,.flv,.mxf,.dv,.amr,.caf';

const EXTENSIONS =
  /\.(mp4|m4v|mov|qt|webm|mkv|avi|wmv|asf|flv|f4v|divx|m2v|rm|rmvb|wtv|insv|360|mpe?g|m2p|vob|mod|tod|m?ts|m2ts?|3g[p2]|og[vga]|opus|mxf|dv|gif|apng|mp[23]|m4a|aac|wav|flac|aiff?|caf|amr|wma)$/i;

/** Judges by the name, because many systems do not know the types of recordings. */
export function mayBeVideo(name: string): boolean {
  // macOS stores notes about `clip.mp4` in `._clip.mp4`.
  return !name.startsWith('.') && EXTENSIONS.test(name);
}

export const CAPTION_TYPES = '.srt,.vtt,.ass,.ssa,.sbv,.ttml,.dfxp,.lrc';

export function isCaptionFile(name: string): boolean {
  return !name.startsWith('.') && CAPTION_TYPES.split(',').some((extension) => name.toLowerCase().endsWith(extension));
}
